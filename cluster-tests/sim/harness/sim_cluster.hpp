#pragma once
// SimCluster holds the machines, their network, and the checkers that observe them. Its loop runs
// everything that is ready, and then advances to the next moment with an event. One thread.

#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "cluster-tests/sim/checkers/replica_checker.hpp"
#include "cluster-tests/sim/checkers/worker_states.hpp"
#include "cluster-tests/sim/harness/sim_node.hpp"
#include "storage/objects/view.hpp"

namespace shoal::sim {

class SimCluster {
 public:
  // The first `nodes` machines found the cluster; spare ones may join it. `workers` further
  // machines join at once as workers. With `witness`, the last founder is a witness. `zones` has
  // one letter for each machine, which is its zone and its site; further machines get the last one.
  SimCluster(uint64_t seed, size_t nodes, size_t spares = 0, size_t workers = 0,
             bool witness = false, std::string_view zones = "aabbc");
  ~SimCluster();

  EventLoop& loop() { return loop_; }
  Network& network() { return *network_; }
  Random& random() { return random_; }
  Violations& violations() { return violations_; }
  ReplicaChecker& replicas() { return replicas_; }
  size_t size() const { return nodes_.size(); }  // with the spare ones
  size_t founders() const { return founders_; }
  SimNode& node(size_t i) { return *nodes_[i]; }
  // Returns the running node that considers itself the leader of the highest term, or null.
  SimNode* leader();
  // Returns a view of all committed changes, or nothing if no running replica has applied them all.
  std::optional<objects::View> newest_view();
  objects::Cache& cache() { return *cache_; }  // of such views
  // Whether the nodes for which `counts` is true are a majority of the voters. A change of the
  // voters takes effect before it commits, so those in the logs of these nodes count, too.
  bool is_majority(const std::function<bool(size_t node)>& counts);
  uint64_t deaths() const { return deaths_; }
  uint64_t snapshots() const { return snapshots_; }  // installed

  // Lets `node` start the cluster alone instead of the founders, from a state that ends at `index`.
  void found_from_disks(SimNode& node, LogIndex index);
  void start();
  // Stops the simulated time at the first violation.
  void stop_at_first() { stop_at_first_ = true; }
  void run_for(Duration d);
  // Runs until `done` is true, for at most `limit`. Returns false after a timeout.
  bool run_until(Duration limit, const std::function<bool()>& done);
  // Whether all members are up, agree on a leader and have caught up.
  bool converged();
  // Like converged(). In addition, Raft's group equals the members, and no role is changing.
  bool membership_settled();
  // Describes the state of the nodes, for error messages.
  std::string describe();
  // Whether one disk can be lost safely: no member is down, in doubt or counted twice.
  bool can_lose_a_disk();
  // Call this before a stopped node loses its disks. Their entries still count as saved.
  void note_lost_disks(SimNode& node);
  // The listener is called once for each entry, when the first replica has applied it. The listener
  // must outlive all processes.
  using Committed = std::function<void(const raft::Entry&, const store::Applied&)>;
  void on_committed(Committed listener) { on_committed_.push_back(std::move(listener)); }
  using Started = std::function<void(const std::string& node)>;
  void on_started(Started listener) { on_started_ = std::move(listener); }
  // Checks that all actors of all nodes are running.
  void every_death_is_answered();
  // Checks the entries whose durability is still in doubt.
  void durable() { check_unconfirmed(loop_.now()); }
  // Compares the current logs and states of the members.
  void compare();

 private:
  // An entry that was applied but is not on the disks of a quorum of any known membership. The
  // leader may have used a membership that it has appended but not saved yet; a log will soon show
  // it.
  struct UnconfirmedEntry {
    LogIndex index;
    Duration since{0};
    std::set<MemberId> holders;
    std::string who;
  };
  NodeEvents events();
  void join(const cluster::Member& self, std::function<void(Result<cluster::Members>)> done);
  bool on_quorum(LogIndex index, Term term);
  void note_unconfirmed(LogIndex index, Term term);
  void check_unconfirmed(Duration before);
  std::string who_holds(LogIndex index, Term term);  // for error messages
  bool quorum_holds(const raft::Membership& membership, LogIndex index, Term term);
  bool has_caught_up(SimNode& node, SimNode& leader);
  void settle();
  void step(Duration end);

  Random random_;
  EventLoop loop_;
  Violations violations_;
  ReplicaChecker replicas_{violations_,
                           [this](LogIndex index, Term term) -> std::optional<std::string> {
                             if (!on_quorum(index, term)) note_unconfirmed(index, term);
                             return std::nullopt;
                           }};
  WorkerStates worker_states_{violations_};
  std::unique_ptr<Network> network_;
  std::vector<std::unique_ptr<SimNode>> nodes_;
  size_t founders_;
  bool stop_at_first_ = false;
  bool storm_reported_ = false;
  std::deque<UnconfirmedEntry> unconfirmed_;
  std::shared_ptr<objects::Cache> cache_ = std::make_shared<objects::Cache>();
  std::vector<Committed> on_committed_;
  Started on_started_ = [](const std::string&) {};
  LogIndex committed_;  // the last index passed to on_committed_
  std::map<LogIndex, Duration> committed_at_;
  std::map<MemberId, LogIndex> lost_logs_;  // the last index of each lost log
  uint64_t deaths_ = 0;
  uint64_t snapshots_ = 0;
};

}  // namespace shoal::sim
