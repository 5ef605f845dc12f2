#pragma once
// ControllerActor runs one shard of one controller. While this node hosts the shard, the actor
//
// 1. raises the shard's epoch with a log entry and waits until the local replica includes it. From
//    then on, everything a previous host committed is part of that state, and its later writes are
//    refused;
// 2. reconciles every primary object, and afterwards the objects affected by changes. A workload
//    actor does the work for each object;
// 3. proposes the resulting units with the epoch as a precondition, and tracks each until its
//    outcome is known. A unit is not proposed if one of its objects has changed since, or if
//    another unit that writes the same object has no outcome yet. The object is requeued instead.
//
// The actor may be killed at any point: the next incarnation starts with step 1. The actor also
// returns to step 1 when the outcome of a proposal is unknown or when the epoch has changed.

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "actors/controllers/framework/backpressure.hpp"
#include "actors/controllers/framework/pending_writes.hpp"
#include "actors/controllers/framework/plan_order.hpp"
#include "actors/controllers/runner/adaptive_polling.hpp"
#include "actors/controllers/runner/external_shard.hpp"
#include "actors/controllers/runner/workloads.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "schema/actor/actor.hpp"
#include "schema/actor/warms_up.hpp"
#include "schema/base/rate_limiter.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::controllers {

class QueueMetrics;
class ReadWatches;

class ControllerActor final : public Actor<ControllerActor, ControllerMail>, public WarmsUp {
 public:
  ControllerActor(Context& context, std::shared_ptr<const ShardSetup> shard,
                  const SupervisorRef& supervisor, std::shared_ptr<Workloads> workloads);
  ~ControllerActor() override;
  Status start() override;
  bool warm() const override { return phase_ == Phase::hosting || !should_host(); }
  void on(const Changed&);
  void on(const PollShard&);
  void on(const ReadMoreChanges& m);
  void on(const EpochRaised& m);
  void on(const CheckEpoch& m);
  void on(const ReconcileDue&);
  void on(const Reconciled& m);
  void on(const WorkloadNotStarted& m) { workloads_->forget(m.object); }
  void on(const UnitEnded& m);
  void on(const WriteEvents&);
  void on(const WebhookAnswered& m);
  void on(const SyncProxy& m);
  void on(const auto& m) { external_->on(m); }  // only an external controller gets the others

 private:
  // An object that is being reconciled or has units without an outcome.
  struct Job {
    About about;
    std::deque<Proposal> waiting;
    size_t in_flight = 0;
    uint32_t pods_max = 0;  // see Backpressure
    MonoTime began{};
    LastPlan last;
    std::optional<Duration> requeue_after;
    journal::Wake cause;     // why the object is reconciled
    Revision written;        // the last write of the job
    bool postponed = false;  // a unit was not proposed
    std::unique_ptr<ProgramResult> program;
    std::vector<objects::Report> reports;  // of a program; they wait for all of its writes
    size_t awaited_commits = 0;            // before the last proposal
  };
  // A unit that was proposed and has no outcome yet.
  struct Unit {
    ObjectName name;  // the object it was planned for
    std::string why;
    std::vector<objects::Report> reports;
    std::vector<std::string> keys;  // the keys it writes
    About target;
    size_t bytes = 0;
  };
  enum class Phase : uint8_t { idle, raising, hosting };

  // controller_epoch.cpp: taking over and losing the shard, and reading changes
  bool should_host() const;
  void check_host();
  MonoTime check_leader();
  void raise_epoch();
  void hosting_if_included();
  void lose();
  std::vector<ObjectName> primaries(const objects::View& view) const;
  void watch(const store::ResourceFilter& more);
  void check_everything(const objects::View& view);
  void read_changes();
  void enqueue(const store::Change& change, const objects::View& view,
               const objects::Quarantine& quarantine);
  void enqueue_changed(const ObjectName& name, Revision revision);
  void enqueue_neighbours(const objects::View& view);
  schema::KindPtr watched_kind(std::string_view key, const objects::View& view);

  // controller_actor.cpp: reconciles, proposals and outcomes
  void pump();
  void give_turns();
  void reconcile_object(const ObjectName& name);
  void propose_waiting();
  bool may_propose(const Unit& unit, const log::Transaction& transaction);
  void propose(Unit unit, Proposal proposal, journal::Wake cause);
  void note_outcome(Job& job, const Unit& unit, const Result<store::Outcome>& result);
  void finish_if_done(const ObjectName& name);
  void finish(const ObjectName& name, bool failed);
  void write_events_later();
  bool mine(const ObjectName& name) const;
  void measure();

  const std::shared_ptr<const ShardSetup> shard_setup_;
  const ControllersSetup& setup_;
  const ControllerRow& row_;
  const std::shared_ptr<Workloads> workloads_;
  std::string shard_;
  Phase phase_ = Phase::idle;
  // Counts periods of hosting; answers to requests of an earlier one are ignored.
  uint64_t round_ = 0;
  ShardEpoch epoch_;
  MonoTime leader_seen_ = context().now();  // the last check that found a leader
  // The end of the last outage. The start of the process may be the end of a power cut.
  MonoTime leader_since_ = context().generation() == 1 ? leader_seen_ : MonoTime::min();
  Revision seen_;       // all changes up to here have been read
  Revision committed_;  // the newest revision committed by this actor
  // For objects whose last reconcile used a view newer than seen_: the revision of that view. Under
  // load, changes are read late, and those up to this revision need no further reconcile.
  std::map<ObjectName, Revision> looked_ahead_;
  // The namespaces of quarantined objects that have changed; empty for cluster-scoped ones.
  std::set<std::string> unswept_;
  RateLimiter sweeps_;
  WorkQueue queue_;
  std::map<ObjectName, Job> jobs_;
  std::map<ObjectName, journal::Wake>
      enqueue_causes_;                     // why objects are in the queue; absent: a scan
  std::map<ObjectName, LastPlan> last_;    // of failed objects, until their next reconcile
  std::map<ObjectName, FactTimes> times_;  // only for objects that have facts
  std::set<ObjectName> unseen_;            // not reconciled since this node became the host
  PlanOrder proposing_;                    // jobs with waiting proposals
  std::map<uint64_t, Unit> in_flight_;     // by UnitEnded::unit
  uint64_t units_proposed_ = 0;
  size_t bytes_in_flight_ = 0;
  PendingWrites under_way_;
  Backpressure backpressure_;
  AdaptivePolling polling_{*shard_setup_->is_polling};
  std::optional<MonoTime> pump_at_;
  EventAggregator events_;
  bool writing_events_ = false;              // the timer is set, or a batch waits for webhooks
  std::unique_ptr<QueueMetrics> metrics_;    // null without a metrics registry
  store::ResourceFilter watched_resources_;  // the kinds to read changes of
  std::map<std::string, const schema::Kind*, std::less<>> kinds_;  // watched kinds, by key prefix
  std::unique_ptr<ReadWatches> reads_;       // null unless the controller records reads
  std::unique_ptr<ExternalShard> external_;  // null for a built-in controller
};

// `supervisor` is that of the shard, and of its workload actors.
ActorSpec shard_actor(ShardSetup shard, const SupervisorRef& supervisor, Ref<ControllerMail> ref);

}  // namespace shoal::controllers
