#pragma once
// The faults of a run are planned from the seed before it begins, so that a plan can be printed and
// shrunk. plan_faults is pure. FaultInjector carries the plan out, and undoes each fault when its
// time is over.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster-tests/sim/harness/administrator.hpp"
#include "cluster-tests/sim/harness/backup.hpp"

namespace shoal::sim {

enum class FaultKind : uint8_t {
  kill_raft,         // the actor
  kill_proposer,     // the actor
  kill_any,          // any actor of the node's tree, supervisors included
  crash,             // the process, as by SIGKILL
  crash_leader,      // the same, for the current leader
  power_loss,        // loses unsynced writes; the write in progress is torn or unacknowledged
  power_loss_all,    // of all nodes at once
  partition_halves,  // a minority and the rest
  partition_ring,    // each node reaches only its two neighbours
  partition_bridge,  // only one node reaches both halves
  partition_chain,   // a line of nodes
  broken_link,       // two nodes cannot reach each other
  isolate_leader,    // the leader reaches no other node
  stranded_leader,   // the same, and its disk hangs for longer than that
  one_way,           // a node receives but cannot send; or the leader, while all disks are slow
  flap,              // a connection closes and opens many times
  loss,              // some frames are lost
  delay,             // tens of milliseconds on every path
  duplicate,         // frames are doubled
  reorder,           // frames overtake each other
  late_copies,       // frames arrive again, seconds later
  slow_disk,
  hung_disk,
  log_eio,        // the next write of the log fails, or is kept though reported as failed
  log_enospc,     // the log's disk is full for some writes
  log_torn,       // the next write of the log is torn
  state_eio,      // like log_eio, for the state database
  state_enospc,   // like log_enospc, for the state database
  bit_flip,       // on a disk, while its node is down
  lost_disk,      // a node's disks are replaced by empty ones
  lost_state,     // only the state is lost; the member returns with its log
  clock_jump,     // of the wall clock, forward or back
  clock_drift,    // a clock is up to a tenth too fast or too slow
  transfer,       // of leadership
  join,           // a machine becomes a member
  leave,          // a member leaves for good
  swap_voters,    // one voter for another, through a joint membership
  compaction,     // removes all history up to now
  pause,          // a machine is silent and runs nothing, while its clock goes on
  pause_leader,   // the same, for the current leader
  hung_follower,  // the disks of a node that does not lead hang for many seconds
  switch_ports,   // the switch restarts, and its ports return one by one
  power_cut,      // of all nodes, some of which boot many seconds after the others
  // These two take a backup. After the run, all machines are lost and a cluster begins from it.
  restore,  // the committed state of a node, on any machine
  recover,  // the disks of a node after a power loss, on the same machine
};
inline constexpr size_t fault_kinds = 45;
std::string_view fault_name(FaultKind kind);

struct Fault {
  Duration at{0};
  FaultKind kind{};
  uint64_t random_bits = 0;  // random bits for further choices, such as a node
  Duration lasting{0};
};

struct FaultOptions {
  size_t count = 20;
  Duration from = 3s;
  Duration to = 52s;
};
std::vector<Fault> plan_faults(Random random, const FaultOptions& options);
std::string print(const Fault& fault);

class FaultInjector {
 public:
  FaultInjector(SimCluster& cluster, Administrator& administrator)
      : cluster_(cluster), administrator_(administrator) {}
  void schedule(const std::vector<Fault>& plan);
  // Called shortly before a fault that moves leadership.
  void on_unrest(std::function<void()> then) { on_unrest_ = std::move(then); }
  // Called for each fault that stops no machine and cuts no path, but may delay the cluster.
  void on_disturbance(std::function<void()> then) { on_disturbance_ = std::move(then); }
  // Ends all faults, and starts the members that are down.
  void end_all();
  const std::map<FaultKind, uint64_t>& done() const { return done_; }
  // Returns the backup of the first restore or recovery.
  const std::optional<Backup>& backup() const { return backup_; }

 private:
  void inject(const Fault& fault);
  void of_actors(const Fault& fault);
  void of_processes(const Fault& fault);
  void of_paths(const Fault& fault);
  void of_quality(const Fault& fault);
  void of_disks(const Fault& fault);
  void of_clocks(const Fault& fault);
  void of_leadership(const Fault& fault);
  void of_members(const Fault& fault);
  void of_machines(const Fault& fault);
  void restart_switch(const Fault& fault);
  void cut_power(const Fault& fault);
  void take_backup(const Fault& fault);
  void block(std::vector<std::pair<size_t, size_t>> paths, Duration lasting);
  void slow_disks(Duration lasting);  // on all nodes
  void flap(size_t a, size_t b, uint64_t times);
  SimNode& chosen(const Fault& fault) { return cluster_.node(fault.random_bits % cluster_.size()); }
  size_t leader_or(size_t other);

  SimCluster& cluster_;
  Administrator& administrator_;
  std::function<void()> on_unrest_;
  std::function<void()> on_disturbance_ = [] {};
  std::optional<Backup> backup_;
  std::map<FaultKind, uint64_t> done_;
};

}  // namespace shoal::sim
