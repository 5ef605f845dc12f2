#pragma once
// Decides which nodes run Ceph's monitors, which disks get data, and how much the pool can hold.
// Pure.

#include <set>

#include "actors/cluster/rules/member.hpp"
#include "node/replicated/messages/steps.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::replicated {

inline constexpr int placement_groups = 32;  // as in shoal_ceph/cluster.py

// The report of Ceph. If the check has failed, it has only health.problem.
struct Observation {
  std::vector<PoolMonitor> monitors;  // the members of Ceph
  std::vector<PoolDisk> disks;        // the size of a disk that is down is 0
  PoolHealth health;
  std::map<std::string, double> shares;  // the part of all data that each disk is to hold, by UUID
};

struct PoolInput {
  StoragePool pool;
  cluster::Members members;
  int64_t reserved_bytes = 0;  // for all volumes together
  // The names of monitors and the UUIDs of disks that have been down for so long that other nodes
  // should replace them.
  std::set<std::string> long_down;
  std::string host;                    // the node that has made the check
  std::multiset<std::string> writers;  // the node of each attached volume
};

// The changes that the next check makes; see CheckPool.
struct PoolChanges {
  std::string remove_monitor;              // its node then deletes its store
  std::map<std::string, int64_t> weights;  // in bytes, by UUID; 0 moves the disk's data away
  std::string purge_disk;                  // its node then erases it
  bool operator==(const PoolChanges&) const = default;
};

struct PoolDecision {
  StoragePoolStatus status;
  PoolChanges changes;
};

// Before the pool has monitors, pass an empty observation.
PoolDecision decide_pool(const PoolInput& input, const Observation& seen);

// Whether a decision removes only what the pool can spare: a monitor that the quorum does not need,
// and a disk that its node has given up and that holds no data.
bool removals_are_safe(const PoolInput& input, const Observation& seen,
                       const PoolDecision& decision);

// Returns the total size of the volumes that disks of these sizes can be expected to hold.
int64_t expected_capacity(std::vector<int64_t> disk_bytes);

// Returns the node that checks the pool and creates images, or "" if none can.
std::string pool_host(const StoragePool& pool, const cluster::Members& members);

// The last peering that checks have reported for a placement group. It may have ended since.
struct SeenPeering {
  std::string began;    // as in Peering; it is never compared with a clock
  MonoTime first_seen;  // by this node
};
using Peerings = std::map<std::string, SeenPeering>;  // by placement group

void note_peerings(Peerings& peerings, const PoolReport& report, MonoTime now);
// Returns the peerings that must be restarted if they are still under way.
std::vector<Peering> stuck_peerings(const Peerings& peerings, MonoTime now);

}  // namespace shoal::replicated
