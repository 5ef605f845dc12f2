#pragma once
// ExternalShard is the part of a ControllerActor that only an external controller needs. It follows
// the definitions of the controller's kinds and its permissions, relays all messages to and from
// the program, starts and stops its long-lived actors, delays objects that keep failing, and writes
// the ControllerReport. The program leads from lead() until stand_by() or the destructor. Only that
// actor uses it.

#include <set>

#include "actors/controllers/runner/actor_table.hpp"
#include "actors/controllers/runner/messages.hpp"
#include "actors/controllers/runner/object_health.hpp"
#include "actors/controllers/runner/open_reconciles.hpp"
#include "actors/controllers/runner/reviews.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "schema/actor/incarnation_ref.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::controllers {

class ExternalShard {
 public:
  // `context` and `queue` are those of the actor.
  ExternalShard(Context& context, WorkQueue& queue, std::shared_ptr<ExternalState> external_state,
                SupervisorRef supervisor);
  ~ExternalShard();

  bool may_host(const store::Snapshot& snapshot) const;
  void lead(ClusterEpoch cluster, ShardEpoch epoch);
  void stand_by();

  // Returns true if all objects must be reconciled, because kinds or permissions have changed.
  bool follow(const objects::View& view, const objects::Quarantine& quarantine);
  bool quarantined() const { return quarantined_; }  // no object may be reconciled
  const store::ResourceFilter& resources() const { return resources_; }
  // Returns the stored form of the primary kind or of a kind of children, or null.
  schema::KindPtr watched_kind(std::string_view key) const;
  std::vector<ObjectName> keys_to_enqueue(const ObjectChange& change);
  // Also returns objects that were deleted since their last reconcile.
  std::vector<ObjectName> primaries(const objects::View& view) const;

  // Each begin() needs an end(), unless the epoch ends first.
  std::shared_ptr<const ProgramTask> begin(const ObjectName& name);
  void end(const ObjectName& name) { reconciles_.end(name); }
  // Turns the reconciliation into a failure if too many proposals wait already.
  void hold_proposals(const ObjectName& name, Reconciliation& reconciliation);
  bool may_propose(size_t units_in_flight, size_t bytes_in_flight) const;
  struct Finished {
    const Uid& uid;
    const ProgramResult& result;
    const LastPlan& last;
    Revision written;       // its last write, if any
    bool complete = false;  // all units were committed
  };
  // Adjusts `done` for the work queue. Returns an Event if the object fails for a new reason.
  std::optional<objects::Report> finish(const ObjectName& name, const Finished& finished,
                                        WorkQueue::Done& done);

  void on(const ProgramSent& m);
  void on(const AskProgram& m);
  void on(const CheckDeadlines&);
  // Returns the object to reconcile, if its actor has reported or failed.
  std::optional<ObjectName> sync(const SyncProxy& m) { return actors_.sync(m); }
  void on(const ProxyEnded& m) { actors_.stop(m.proxy); }
  void on(const PassMessage& m) { actors_.pass(m.proxy, m.message); }
  void on(const Proxy& m) { start_proxy(m); }
  void on(const ProxyStarted& m);
  void on(const PublishReport&);

  // external_events.cpp
  // Returns a reply that audits the writes and then passes the outcome on. They must be audited
  // even if the actor ends before the outcome, which a program can cause at will.
  Reply<store::Outcome> with_audit(Reply<store::Outcome> reply,
                                   std::vector<PendingAudit> writes) const;
  // Proposes a batch of Events as the controller's service account, and does not wait for outcomes.
  // Both return false while the batch waits for webhooks. It is lost if the actor ends meanwhile.
  bool write_events(const ShardSetup& shard, EventAggregator& events);
  bool continue_events(const ShardSetup& shard, const WebhookAnswered& m);

 private:
  struct EventBatch {
    objects::View view;
    objects::Plan plan;
    api::WriteContext write;
    std::optional<webhook::ReviewBatch> reviews = {};
  };

  bool admit_events(const ShardSetup& shard);
  void check_deadlines_later();
  void delay_suspects();
  bool follow_kinds(const objects::View& view);
  bool follow_permissions(const objects::View& view);
  void add_owner(const meta::ObjectMeta& child, std::vector<ObjectName>& out) const;
  ActorTable::Changes set_actors(const ObjectName& name, const Finished& finished);
  void start_proxy(const Proxy& proxy);
  void stop_proxies(const std::vector<std::string>& paths);
  void find_failure(const ObjectName& name, const Finished& finished, const Status& of_actors,
                    ObjectHealth::Reconciled& out) const;
  std::optional<Loop> find_loop(const ObjectName& name, const Finished& finished,
                                bool changed_actors);
  void publish();
  void publish_later();

  Context& context_;
  const IncarnationRef<ControllerMail> self_{context_};
  WorkQueue& queue_;
  std::shared_ptr<ExternalState> external_state_;
  SupervisorRef supervisor_;
  ProgramSender to_program_;
  OpenReconciles reconciles_;
  ActorTable actors_;
  bool checking_deadlines_ = false;
  std::shared_ptr<const KindTable> table_;  // that the kinds were found in
  schema::KindPtr primary_;
  std::vector<schema::KindPtr> served_;                           // of the spec; null: missing
  std::vector<std::pair<std::string, schema::KindPtr>> watched_;  // with the prefix of their keys
  std::set<std::string, std::less<>> child_prefixes_;
  std::string missing_kind_;  // why a kind cannot be used
  store::ResourceFilter resources_;
  Revision permissions_changed_;
  uint64_t permissions_ = 0;
  Status reach_;  // see decision::check_reach()
  bool quarantined_ = false;
  std::set<ObjectName> known_;  // the objects that may have actors or failures
  ObjectHealth health_;
  LoopDetector loops_;
  ProgramMetrics metrics_;
  ControllerReport report_;
  std::vector<FailingObject> suspects_;  // until the primary kind is known
  bool publishing_ = false;
  std::unique_ptr<EventBatch> batch_;  // while it waits for webhooks
};

}  // namespace shoal::controllers
