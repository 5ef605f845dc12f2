#pragma once
// The health checks of a node for /livez and /readyz.
//
//   raft      RaftActor answers, so actors are running                        livez and readyz
//   leader    a leader is known                                               readyz
//   disk      the log's disk makes progress and has enough free space         readyz
//   apply     the replica has not stopped before an entry that crashes it     readyz
//   replica   everything that was committed when the check began is applied   readyz
//   bootstrap a new cluster has its default objects                           readyz
//   clock     the clock does not differ from those of the majority            readyz
//   shutdown  the node is not about to stop                                   readyz
//
// A worker has `shutdown` and these:
//
//   upstream  a replica has confirmed that the worker's state is current      readyz
//   node      its Node is Ready, and its clock is not wrong                   readyz
//
// Thread safe. Simultaneous requests share one check, so many clients cost no more than one.

#include <functional>
#include <string>
#include <vector>

#include "actors/api/server/health.hpp"
#include "schema/base/time.hpp"
#include "storage/disk_pressure/disk_pressure.hpp"
#include "storage/raft/raft.hpp"
#include "storage/replica/handles.hpp"

namespace shoal::api {

inline constexpr shoal::Duration health_timeout =
    std::chrono::seconds(1);  // time limit for each check
// Maximum number of requests that share one check.
inline constexpr size_t health_waiters_max = 1000;

// Runs a job after a delay.
using Later = std::function<void(shoal::Duration delay, std::function<void()> job)>;

// The checks reach actors only by messages, through `raft` and `catch_up`. The functions read
// thread-safe state, ask the environment or set a timer; none runs code of an actor.
struct HealthSetup {
  Ref<replica::RaftMail> raft;
  replica::CatchUp catch_up;
  std::function<bool()> has_leader;
  // The index of the entry that this replica refuses to apply; 0: none.
  std::function<LogIndex()> held_at;
  std::function<disk_pressure::DiskSpace()> disk_space;  // of the disk with the data
  // With less free space, the node is not ready.
  disk_pressure::DiskLimit disk_needed;
  std::function<bool()> bootstrapped;
  std::function<bool()> stopping;
  std::function<Status()> check_clock = [] { return Status(); };
  Later later;
};

// Describes the state of a replica that has stopped applying entries, for clients and the log.
std::string why_held(LogIndex held);

std::vector<HealthCheck> node_health(const HealthSetup& setup);
// Uses only catch_up, stopping and later of the setup.
std::vector<HealthCheck> worker_health(const HealthSetup& setup,
                                       std::function<Status()> check_node);

}  // namespace shoal::api
