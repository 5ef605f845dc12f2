// The parts of ControllerActor that take over the shard, give it up, and read changes.

#include "actors/controllers/runner/controller_actor.hpp"
#include "actors/controllers/runner/read_watches.hpp"
#include "schema/base/invariant.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/quarantine_records.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::controllers {
namespace {

constexpr Duration raise_again = 50ms;  // after a failed attempt to raise the epoch
// The period of the check whether the local replica includes the new epoch.
constexpr Duration include_again = 2ms;
// A change may have to be compared with all selectors of its namespace. After this time, the
// remaining changes wait for a pause, so that shoal-guard does not take the work for a hang.
constexpr Duration read_step_max = 100ms, read_pause = 1ms;
// Changes of quarantined objects cause at most one scan of all primary objects in this time.
constexpr Duration sweep_period = 30s;

// Uses FNV-1a because every node and every version must compute the same shard.
uint32_t shard_of(const ObjectName& name, uint32_t shards) {
  uint64_t hash = 14695981039346656037ull;
  for (char c : name.path()) hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211ull;
  return static_cast<uint32_t>(hash % shards);
}

// Members, join tokens and similar records have no kind. Unlike custom resources whose definition
// is gone, they are stored plain, and each attempt to decode one would end in an exception.
bool is_cluster_record(const schema::Kind& kind, const store::Object& object) {
  return store::encoding_of(object) == log::Encoding::plain &&
         (&kind == &custom::unknown_kind(true) || &kind == &custom::unknown_kind(false));
}

// Most changes are those of pods, and they do not concern a controller without primary objects. The
// first reconcile of an object that is created after this view includes these changes.
bool can_skip_pods(const ControllerRow& row, const objects::View& view,
                   const store::Changes& changes) {
  if (changes.changes.empty() || view.revision() < changes.through) return false;
  return std::ranges::none_of(row.primaries, [&](const schema::Kind* kind) {
    bool found = false;
    view.snapshot().scan(objects::prefix_of(*kind, {}), {}, [&](const store::ObjectPtr&) {
      found = true;
      return false;
    });
    return found;
  });
}

// Nothing starts the pods of a Node that has no agent, and therefore no Lease. For backpressure,
// they are gone once they are bound.
void count_pod(Backpressure& backpressure, Revision created, const ObjectChange& pod,
               const objects::View& view, MonoTime now) {
  if (!backpressure.counts_pods()) return;
  const std::string node = pod.after ? pod.after->as<core::Pod>().spec.nodeName : "";
  const bool can_start =
      node.empty() || view.snapshot().get("coordination.k8s.io/leases/kube-node-lease/" + node);
  backpressure.see_pod(created, {pod.kind, pod.before, can_start ? pod.after : nullptr}, now);
}

}  // namespace

bool ControllerActor::mine(const ObjectName& name) const {
  return row_.shards == 1 || shard_of(name, row_.shards) == shard_setup_->number;
}

Status ControllerActor::start() {
  watched_resources_ = row_.watched_resources();
  for (const auto* kind : row_.primaries) kinds_[objects::prefix_of(*kind, {})] = kind;
  for (const auto& watch : row_.watches)
    if (watch.kind) kinds_[objects::prefix_of(*watch.kind, {})] = watch.kind;
  on(PollShard{});
  return {};
}

void ControllerActor::on(const Changed&) {
  check_host();
  read_changes();
}

// Returns the value for Reconcile::leader_since.
MonoTime ControllerActor::check_leader() {
  if (!setup_.has_leader) return leader_since_;
  if (!setup_.has_leader()) return MonoTime::max();
  const MonoTime now = context().now();
  if (now - leader_seen_ > setup_.bounds.outage_min) leader_since_ = now;
  leader_seen_ = now;
  return leader_since_;
}

void ControllerActor::on(const PollShard&) {
  check_leader();
  check_host();
  read_changes();
  workloads_->passivate(context().now(), [this](auto& name) { return jobs_.contains(name); });
  // All controllers poll at the same multiples of the period, so that the process wakes up only
  // once.
  const Duration every = setup_.bounds.poll;
  send_later(every - context().now().time_since_epoch() % every, PollShard{});
}

bool ControllerActor::should_host() const {
  return external_ ? external_->may_host(setup_.view().snapshot()) : setup_.hosts(shard_);
}

void ControllerActor::check_host() {
  bool wanted = should_host();
  if (phase_ == Phase::idle && wanted) return raise_epoch();
  if (phase_ != Phase::hosting) return;
  if (!wanted || setup_.view().snapshot().shard_epoch(shard_) > epoch_) lose();
}

void ControllerActor::raise_epoch() {
  SHOAL_INVARIANT(jobs_.empty() && in_flight_.empty(), "no work outlives its epoch");
  const store::Snapshot snapshot = setup_.view().snapshot();
  if (external_ && !external_->may_host(snapshot)) return;  // another node has just taken it
  phase_ = Phase::raising;
  epoch_ = snapshot.shard_epoch(shard_).next();
  log::Transaction transaction;
  transaction.user = row_.user();
  transaction.records.push_back(log::record::ShardEpochRaise{shard_, epoch_, setup_.node});
  setup_.propose(std::move(transaction),
                 reply_as(EpochRaised{++round_}, setup_.bounds.outcome_deadline));
}

void ControllerActor::on(const EpochRaised& m) {
  if (m.round != round_) return;
  if (m.status.ok() && m.value.committed()) return hosting_if_included();
  send_later(raise_again, CheckEpoch{round_});
}

void ControllerActor::on(const CheckEpoch& m) {
  if (m.round != round_) return;
  if (m.committed) return hosting_if_included();
  if (phase_ == Phase::raising) return lose();
  check_host();
}

// The predecessor's last writes were committed before the new epoch. A view that includes the epoch
// therefore also includes them.
void ControllerActor::hosting_if_included() {
  objects::View view = setup_.view();
  auto have = view.snapshot().shard_epoch(shard_);
  if (have > epoch_) return lose();
  if (have < epoch_) {
    send_later(include_again, CheckEpoch{round_, true});
    return;
  }
  phase_ = Phase::hosting;
  if (row_.records_reads) reads_ = std::make_unique<ReadWatches>(shard_setup_);
  if (external_) {
    external_->lead(view.snapshot().cluster_epoch(), epoch_);
    external_->follow(view, objects::Quarantine(view, component_of(row_)));
    watch(external_->resources());
  }
  for (const auto& name : primaries(view))
    if (mine(name)) unseen_.insert(name);
  check_everything(view);
  pump();
  write_events_later();
}

// Forgets all work in progress. Starts again with a higher epoch if this node should still host the
// shard.
void ControllerActor::lose() {
  ++round_;
  phase_ = Phase::idle;
  jobs_.clear();
  enqueue_causes_.clear();
  looked_ahead_.clear();
  last_.clear();
  times_.clear();
  workloads_->memory().keep_only({});
  unseen_.clear();
  unswept_.clear();
  proposing_ = {};
  in_flight_.clear();
  bytes_in_flight_ = 0;
  reads_ = nullptr;
  if (external_) external_->stand_by();
  under_way_.clear();
  backpressure_ = {};
  queue_ = WorkQueue(setup_.bounds.queue);
  send_later(raise_again, CheckEpoch{round_});
}

std::vector<ObjectName> ControllerActor::primaries(const objects::View& view) const {
  return external_ ? external_->primaries(view) : all_primaries(row_, view);
}

// The replica may have applied changes of the new resources without a notification.
void ControllerActor::watch(const store::ResourceFilter& more) {
  const store::ResourceFilter before = watched_resources_;
  watched_resources_.add(more);
  if (watched_resources_ == before) return;
  setup_.subscriptions->set(this, watched_resources_, Notifier(self(), Changed{}));
  (void)self().send(Changed{});
}

void ControllerActor::check_everything(const objects::View& view) {
  seen_ = view.revision();
  const auto names = primaries(view);
  if (!external_) workloads_->memory().keep_only(names);  // deletions may have been missed
  for (const auto& name : names)
    if (mine(name)) queue_.add(name, context().now());
}

void ControllerActor::read_changes() {
  if (phase_ != Phase::hosting) return;
  auto changes = setup_.replica->changes_of(watched_resources_, seen_, setup_.bounds.changes_max);
  objects::View view = setup_.view();
  const objects::Quarantine quarantine(view, component_of(row_));
  const bool redefined = external_ && external_->follow(view, quarantine);
  // After an error, the watch window no longer contains all changes since seen_.
  if (redefined || !changes.ok()) {
    if (redefined) watch(external_->resources());
    check_everything(view);
    return pump();
  }
  const MonoTime end = context().now() + read_step_max;
  Revision through = changes->through;
  const bool skips_pods = !external_ && !reads_ && can_skip_pods(row_, view, *changes);
  for (const auto& change : changes->changes) {
    if (change.revision > through) break;
    if (skips_pods && change.key().starts_with("/pods/")) continue;
    enqueue(change, view, quarantine);
    if (context().now() > end) through = change.revision;
  }
  enqueue_neighbours(view);
  give_turns();
  // Changes after this view will cause a notification of their own.
  const bool more = through > seen_ && through < view.revision();
  seen_ = std::max(seen_, through);
  std::erase_if(looked_ahead_,
                [&](const auto& reconciliation) { return reconciliation.second <= seen_; });
  pump();
  if (!changes->changes.empty() && !reads_)
    if (const auto delay = polling_.after_read(context().now()))
      send_later(*delay, ReadMoreChanges{true});
  // Only a timer frees the thread; the actor would handle a message to itself at once.
  if (through < changes->through)
    send_later(read_pause, ReadMoreChanges{});
  else if (more)
    incarnation().send(ReadMoreChanges{});
}

void ControllerActor::on(const ReadMoreChanges& m) {
  if (m.ends_polling) polling_.end_period();
  read_changes();
}

schema::KindPtr ControllerActor::watched_kind(std::string_view key, const objects::View& view) {
  if (external_) return external_->watched_kind(key);
  const auto after = kinds_.upper_bound(key);
  if (after != kinds_.begin()) {
    const auto& [prefix, kind] = *std::prev(after);
    if (key.starts_with(prefix)) return kind;
  }
  return row_.watches_every_kind() ? kind_of_key(view, key) : nullptr;
}

// The functions of the controller must not see a quarantined object, so it is unknown which objects
// its change affects.
void ControllerActor::enqueue_neighbours(const objects::View& view) {
  if (unswept_.empty() || !sweeps_.once_per(context().now(), sweep_period)) return;
  const auto changed = std::exchange(unswept_, {});
  const bool everywhere = changed.contains("");
  for (const auto& name : primaries(view))
    if (mine(name) && (everywhere || name.namespace_.empty() || changed.contains(name.namespace_)))
      queue_.add(name, context().now());
}

void ControllerActor::enqueue(const store::Change& change, const objects::View& view,
                              const objects::Quarantine& quarantine) {
  if (reads_)
    for (const auto& name : reads_->take_affected(change, view, quarantine))
      enqueue_changed(name, change.revision);
  const auto& object = change.after ? change.after : change.before;
  const auto kind = watched_kind(object->key, view);
  if (!kind || is_cluster_record(*kind, *object)) return;
  if (!quarantine.skipped().empty() &&
      (quarantine.skips(object->key) || objects::is_held(view, component_of(row_), *object))) {
    unswept_.emplace(objects::split_key(object->key).namespace_);
    return;
  }
  const WorkMark mark = quarantine.mark(object->key);
  const auto decoded_as = [&, &cache = *setup_.cache](const schema::Kind& form) {
    return ObjectChange{kind, cache.get(form, change.before), cache.get(form, change.after)};
  };
  const bool is_pod = kind.get() == &objects::whole_kind(objects::pod_outline_kind());
  ObjectChange seen = decoded_as(is_pod ? objects::pod_outline_kind() : *kind);
  if (is_pod) seen.whole = [&] { return decoded_as(*kind); };
  if (!seen.before && !seen.after) return;
  if (is_pod) count_pod(backpressure_, object->created, seen, view, context().now());
  for (const auto& name :
       external_ ? external_->keys_to_enqueue(seen) : keys_to_enqueue(row_, seen, view))
    enqueue_changed(name, change.revision);
}

void ControllerActor::enqueue_changed(const ObjectName& name, Revision revision) {
  polling_.note_concern();
  const auto reconciliation = looked_ahead_.find(name);
  if (reconciliation != looked_ahead_.end() && reconciliation->second >= revision) {
    if (const auto job = jobs_.find(name); job != jobs_.end())
      job->second.cause.add_change(revision);
  } else if (mine(name)) {
    enqueue_causes_[name].add_change(revision);
    queue_.add(name, context().now());
  }
}

// Sets the timer only if there are Events to write.
void ControllerActor::write_events_later() {
  if (writing_events_ || events_.empty()) return;
  writing_events_ = true;
  send_later(setup_.bounds.write_events_every, WriteEvents{});
}

void ControllerActor::on(const WebhookAnswered& m) {
  writing_events_ = !external_->continue_events(*shard_setup_, m);
  write_events_later();
}

// Also after the shard has moved, because its next host does not know these Events.
void ControllerActor::on(const WriteEvents&) {
  if (external_) {
    writing_events_ = !external_->write_events(*shard_setup_, events_);
    return write_events_later();
  }
  writing_events_ = false;
  objects::View view = setup_.view();
  auto plan = events_.take(view, setup_.bounds.events_at_once_max);
  write_events_later();
  api::WriteContext write;
  write.caller = caller_of(row_);
  write.manager.name = manager_of(row_);
  write.now = context().wall();
  write.seed = context().random().seed();
  for (auto& proposal : admit(write, view, plan).proposals)
    setup_.propose(std::move(proposal.transaction), {});
}

}  // namespace shoal::controllers
