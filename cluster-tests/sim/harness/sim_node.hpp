#pragma once
// SimNode: one machine and the process on it (sim_process.hpp). The machine, with its disks, clock
// and name, outlives its processes. One thread.

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/cluster/context/cluster.hpp"
#include "actors/net/http/exchange.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "cluster-tests/sim/harness/machine.hpp"
#include "cluster-tests/sim/harness/network.hpp"
#include "storage/engine/memory_engine.hpp"
#include "storage/replica/disk.hpp"
#include "storage/replica/leadership.hpp"
#include "storage/replica/proposer_actor.hpp"
#include "storage/replica/raft_actor.hpp"

namespace shoal::sim {

class SimProcess;

inline constexpr std::string_view cluster_data_key = "the data key of every simulation";

// The callbacks with which a node reports to the checkers and calls its simulated administrator.
struct NodeEvents {
  std::function<void(const std::string& node, Term term)> led;
  std::function<void(const std::string& node, const raft::Entry&, const store::Applied&,
                     uint64_t state_hash)>
      applied;
  std::function<void(const std::string& node)> started;
  // The state of a replica or a worker has changed, or was loaded.
  std::function<void(const cluster::Member& node, const store::Snapshot&)> has_state;
  // A snapshot has replaced the state.
  std::function<void(const std::string& node, const store::Store&)> installed;
  std::function<void(const std::string& node, const CrashReport&)> crashed;
  // Raft has passed entries to the applier under this membership.
  std::function<void(const std::string& node, const std::vector<raft::Entry>&,
                     const raft::SnapshotMeta&)>
      membership;
  std::function<void(const std::string& node, const std::string& why)> cannot_start;
  // The node has found its state to be wrong, and is about to discard its disks.
  std::function<void(const std::string& node, const std::string& why)> rebuilt;
  // Asks a member to admit this node. The callback gets the members that it knows afterwards.
  std::function<void(const cluster::Member& self, std::function<void(Result<cluster::Members>)>)>
      join;
};

struct NodeParts {
  cluster::Member self;
  // The first members of the group; a node that is not among them joins.
  cluster::Members first;
  uint64_t seed = 0;
  EventLoop* loop = nullptr;
  Network* network = nullptr;
  NodeEvents events;
};

class SimNode {
 public:
  explicit SimNode(NodeParts parts);
  ~SimNode();

  const NodeName& name() const { return parts_.self.name; }
  MemberId id() const { return parts_.self.id; }
  const cluster::Member& self() const { return parts_.self; }
  bool worker() const { return parts_.self.worker; }
  bool up() const { return process_ != nullptr; }
  // Whether clients can use it. Only replicas have an API server and a proposer.
  bool serves() const { return up() && self().has_replica(); }
  // Whether the node should be a member. Other nodes stay down.
  bool wanted() const { return wanted_; }
  void want(bool member) { wanted_ = member; }
  SimClock& clock() { return clock_; }
  DiskSpeed& speed() { return speed_; }
  void heal_disks();  // restores the normal speed of its disks
  engine::MemoryDisk& log_disk() { return *log_disk_; }
  engine::MemoryDisk& state_disk() { return *state_disk_; }

  void start();       // joins first, when its log is a new one
  void end();         // like SIGKILL
  void lose_power();  // the same, and the disks lose what was not synced
  // Ends it now and starts it again after `away`.
  void restart(Duration away, bool power);
  // Stops the node for this time. Its clock keeps running.
  void pause(Duration lasting);
  bool paused() const { return paused_; }
  // Empties both disks of a node that is down. It returns with the same name, as a new member.
  void lose_disks();
  void lose_state();  // the node must be down; it keeps its log
  // Makes the node the only voter of the cluster that its disks contain. Call it before start().
  void found_from_disks();
  void upgrade_program() { parts_.self.set_levels({}); }  // for its next start
  // Returns the log of the running process, or opens it if the node is down. Returns null if it
  // cannot be read.
  const log::LogStore* log_on_disk();
  // Whether the log has this entry or a snapshot that covers it. The node may be down.
  bool holds(LogIndex index, Term term);

  // These belong to the running process; call them only while up().
  System& system();
  const store::Store& store() const;
  const log::LogStore& log() const;
  replica::Leadership& leadership();
  cluster::Cluster& cluster();
  http::Responder& api();
  const Ref<replica::RaftActor::Mail>& raft() const;
  const replica::ProposerRef& proposer() const;
  raft::RaftStatus status();  // asks the actor, and runs this node until it answers
  uint64_t life() const { return life_; }

  // Runs when the replica has applied `index`. Forgotten when the process ends.
  void when_applied(LogIndex index, std::function<void()> then);
  // Runs when this process ends.
  uint64_t when_gone(std::function<void()> then);
  void forget_gone(uint64_t id) { gone_.erase(id); }

  size_t run_ready();
  std::optional<Duration> next_timer() const;
  void fire_timers();

 private:
  friend class SimProcess;
  void join();
  void applied(const store::Applied& applied);
  void applied_up_to(LogIndex index);
  void replaced();
  void fault(const Status& status);
  void rebuild(const std::string& why);
  void change_role();

  NodeParts parts_;
  Random random_;
  SimClock clock_;
  Duration disk_typical_;  // some machines have slower disks than others
  DiskSpeed speed_;
  std::unique_ptr<engine::MemoryDisk> log_disk_;
  std::unique_ptr<engine::MemoryDisk> state_disk_;
  cluster::Members known_;
  bool founder_ = false;
  bool joined_ = false;
  bool joining_ = false;
  bool paused_ = false;
  std::unique_ptr<log::LogStore> log_of_the_dead_;  // for holds()
  uint64_t life_ = 0;
  bool wanted_ = true;
  uint64_t failed_starts_ = 0;  // in a row
  std::unique_ptr<SimProcess> process_;
  std::multimap<LogIndex, std::function<void()>> when_applied_;
  std::map<uint64_t, std::function<void()>> gone_;
  uint64_t next_gone_ = 1;
};

}  // namespace shoal::sim
