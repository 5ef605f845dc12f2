#pragma once
// World is a simulated cluster with one node. The controllers run in their real actors, under a
// deterministic System. The local replica may lag behind the log, and tests can inject faults. Uses
// one thread; the same seed gives the same run.

#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "actors/controllers/runner/controllers_tree.hpp"
#include "actors/controllers/testing/model.hpp"
#include "actors/runtime/supervision/system.hpp"

namespace shoal::controllers::testing {

// Faults to inject. Functions that are not set inject nothing.
struct Faults {
  enum class Fate : uint8_t { commit, conflict, lose };
  // Decides what happens to the n-th proposal (starting with 1). With `lose`, it is committed after
  // a few later ones, and its outcome is not reported.
  std::function<Fate(uint64_t n)> fate;
  // Called immediately before a proposal is applied.
  std::function<void(const log::Transaction&)> committing;
  // Called after the n-th proposal was committed, before its outcome is reported.
  std::function<void(uint64_t n)> committed;
  // How many times the n-th notification (starting with 1) is delivered.
  std::function<uint32_t(uint64_t n)> notified;
  // While this returns true, the local replica is not updated.
  std::function<bool()> frozen;
};

// Tells a test what happens. Functions that are not set are not called.
struct Observer {
  // The n-th proposal has reached the log, and is about to be committed, refused or lost.
  std::function<void(uint64_t n, const log::Transaction&, Faults::Fate)> proposed;
  // A proposal of this user has changed the objects with these keys.
  std::function<void(const std::string& user, const std::vector<std::string>& keys,
                     const objects::View& before)>
      committed;
  std::function<void()> crashed;
};

class World : private objects::LocalReplica {
 public:
  explicit World(std::span<const ControllerRow> rows, uint64_t seed = 1, Faults faults = {});
  ~World();

  ManualClock& clock() { return clock_; }
  Model& model() { return model_; }  // the state at the end of the log, where administrators write
  // The kinds that are served now.
  std::shared_ptr<const KindTable> kinds() { return model().view().kinds(); }
  System& system() { return *system_; }
  ControllersTree& tree() { return tree_; }
  // Change them before the first run.
  QueueBounds& queue_bounds() { return setup_->bounds.queue; }
  const std::shared_ptr<const api::Tokens>& tokens() const { return tokens_; }

  // Runs until nothing has been written for the quiet time, but at most for `limit`. Returns false
  // if the limit was reached.
  bool run(Duration limit = std::chrono::minutes(30));
  // If the quiet time is shorter than a backoff, a controller that waits for a retry counts as
  // being at rest.
  void set_quiet(Duration quiet) { quiet_ = quiet; }
  void run_for(Duration d);
  // The same for hours or days. It saves the cost of polls, and therefore loses no notifications.
  void run_for_long(Duration d);
  bool is_behind() const { return !steps_.empty(); }  // the local replica lags behind the log
  // Stops the simulation. The run functions then return at once.
  void halt() { halted_ = true; }

  // Adds the program of an external controller. `step` returns whether it has done something.
  void set_program(std::function<bool()> step) { program_ = std::move(step); }
  // Calls `step` at this time, even if no timer is due then.
  void step_program_at(MonoTime time) { program_times_.insert(time); }
  void set_observer(Observer observer) { observer_ = std::move(observer); }

  // Simulates nodes that run all pods: they bind them, report them ready after a second, and stop
  // deleted ones. Pods that name no node run on n1. Pods that are not always restarted end after a
  // second instead, with the exit code in their annotation shoal.dev/simulated-exit-code. Other
  // pods with this annotation restart every second, and are ready again at once.
  void set_kubelet(bool on) { kubelet_ = on; }

  // Reports the presence of a leader to the controllers; their writes are committed either way.
  // They notice outages only if this was called before the first run.
  void set_leader(bool on);

  // Running pods use what the annotations of the simulated runtime say. Those without annotations
  // use an equal share of the load, in millicores, or have no samples if no load is set.
  void set_load(int64_t milli) { load_milli_ = milli; }
  std::shared_ptr<const usage::Table> usage() const;

  // Kills the actors of all shards; their supervisors restart them. Their pending proposals reach
  // the log after the next few commits.
  void crash_controllers();
  // Faults of notifications must be set before the first run.
  void set_faults(Faults faults);
  uint64_t proposals() const { return proposal_count_; }
  uint64_t notifications() const { return notification_count_; }
  // Number of proposals of dead incarnations that had an epoch precondition and were committed
  // after a later incarnation had raised the epoch.
  uint64_t late_commits() const { return late_commits_; }
  // Proposals that were planned without a previous write of the same controller, although its
  // outcome had been reported.
  const std::vector<std::string>& blind_writes() const { return blind_; }

 private:
  struct Step {  // one commit that the local replica has not applied yet
    std::optional<objects::View> view;
    store::Outcome outcome;
    Reply<store::Outcome> reply;
    std::vector<std::string> keys;
    std::string user;
  };
  struct Proposed {
    log::Transaction transaction;
    Reply<store::Outcome> reply;
    bool late = false;
    uint64_t at = 0;  // number of proposals that had reached the log before
  };
  static std::shared_ptr<const api::Tokens> make_tokens();
  std::shared_ptr<ControllersSetup> setup();
  objects::View view() const override { return local_; }
  Result<store::Changes> changes_of(const store::ResourceFilter& wanted, Revision after,
                                    size_t examined_max) const override;
  void propose(log::Transaction transaction, Reply<store::Outcome> reply);
  void check_not_blind(const log::Transaction& transaction);
  void note_foreign_writes();
  bool commit_one();
  void commit(Proposed proposed, uint64_t n);
  void put_off(Proposed proposed);
  bool catch_up_one();
  bool turn();
  bool run_kubelet();

  const std::shared_ptr<const api::Tokens> tokens_ = make_tokens();
  ManualClock clock_;
  Model model_;
  Faults faults_;
  Observer observer_;
  std::function<bool()> program_;
  std::set<MonoTime> program_times_;
  Random random_;
  objects::View local_;
  // The log's revision, including entries that the local replica has not applied yet.
  Revision noted_;
  std::deque<Proposed> proposed_;
  std::deque<Proposed> late_;  // from killed controllers
  uint64_t late_at_ = 0, late_turns_ = 0, late_commits_ = 0;
  std::map<std::string, uint64_t> raised_;  // user -> the proposal that last raised its epoch
  std::deque<Step> steps_;
  uint64_t proposal_count_ = 0, notification_count_ = 0;
  // By key: the user whose write of it was reported, and the revision.
  std::map<std::string, std::pair<std::string, Revision>> reported_;
  std::vector<std::string> blind_;
  bool kubelet_ = false, halted_ = false;
  bool kubelet_sleeps_ = false;  // while no pod waits for it
  std::optional<int64_t> load_milli_;
  Duration quiet_ = std::chrono::seconds(2);
  std::shared_ptr<ControllersSetup> setup_;
  ControllersTree tree_;
  std::unique_ptr<System> system_;
};

}  // namespace shoal::controllers::testing
