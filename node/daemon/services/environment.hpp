#pragma once
// Environment is everything that differs between a real machine and the simulator. The services of
// a node get time, random seeds, disks, links and containers only from here. It must outlive its
// node. The functions that end the process, and disk_space(), may be called from any thread.

#include <memory>
#include <string>
#include <vector>

#include "actors/cluster/context/cluster.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "node/agent/agent.hpp"
#include "node/base/state/state.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/random.hpp"

namespace shoal {
class SkewedClock;
}
namespace shoal::engine {
class FaultyDisk;
}

namespace shoal::daemon {

// Some services need one of these. They do not run in an environment that lacks it.
enum Need : unsigned {
  needs_nothing = 0,
  needs_sockets = 1 << 0,
  needs_host = 1 << 1,          // files, the kernel, the guard, and threads that block
  needs_cryptography = 1 << 2,  // keys and signatures, whose bytes no seed determines
  needs_pods = 1 << 3,          // depends on the options: the node runs without --api-only
};
using Needs = unsigned;

// The simulator makes these small, so that rare events happen in every run.
struct Tuning {
  uint64_t hash_every = cluster::state_hash_every;
  Duration spread_after = cluster::spread_after;
  size_t raft_cache_bytes = replica::RaftSetup().cache_bytes_max;
};

// The parts of an environment that faults can disturb. The node uses them only with --allow-faults.
struct FaultyParts {
  engine::FaultyDisk* disk = nullptr;
  SkewedClock* clock = nullptr;
};

class Environment {
 public:
  virtual ~Environment() = default;

  virtual Needs provides() const = 0;
  virtual Tuning tuning() const { return {}; }
  virtual const Clock& clock() const = 0;
  virtual Seed seed() = 0;
  virtual FaultyParts faulty_parts() { return {}; }  // not null if it provides needs_host
  // Returns the options of the actor system. The node adds its name, the clock and a seed.
  virtual SystemOptions system_options() = 0;

  // Opens the engines of the log and the state with their executors, and enters the cluster.
  virtual Result<std::unique_ptr<node::State>> open_state(metrics::Registry& metrics) = 0;
  // Raft applies entries to the result. The simulator observes them there.
  virtual replica::StateMachine& state_machine(replica::Disk& disk) { return disk; }
  // Raft reports changes of the leader to the result. The simulator observes them there.
  virtual replica::LeaderRoute& leader_route(cluster::Cluster& cluster) { return cluster; }
  virtual disk_pressure::DiskSpace disk_space() const = 0;  // of the disk with the state
  // Sets how the node reaches the other members, and where it saves their addresses.
  virtual void set_links(cluster::ClusterSetup& setup) = 0;

  virtual agent::NodeFacts measure_machine() const = 0;
  // Returns the addresses that pods use if the cluster has assigned this range to the node.
  virtual std::string pod_range(const std::string& assigned) const { return assigned; }
  // Adds the container runtime to `setup`, and returns the actors that belong to it. If it adds
  // none, the node's containers are simulated.
  virtual Result<std::vector<ActorSpec>> open_runtime(agent::AgentSetup& setup) = 0;

  // Reports damage on the disk to data that the node still has in memory. May end the process.
  virtual void report_damage(const Status& damage) = 0;
  // These end the process, perhaps after they have returned. The next process gets its state from
  // the other members, or starts in its new role.
  virtual void rebuild(const std::string& why) = 0;
  virtual void change_role(bool worker) = 0;
};

}  // namespace shoal::daemon
