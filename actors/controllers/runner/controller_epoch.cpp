// Taking over and losing the shard, and reading changes.

#include "actors/controllers/runner/controller_actor.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/quarantine_records.hpp"

namespace shoal::controllers {
namespace {

constexpr Duration raise_again = 50ms;  // after a failed attempt to raise the epoch
// How often to check whether the local replica includes the new epoch.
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

}  // namespace

bool ControllerActor::mine(const ObjectName& name) const {
  return world_.row->shards == 1 || shard_of(name, world_.row->shards) == world_.shard;
}

Status ControllerActor::start() {
  watched_resources_ = world_.row->watched_resources();
  for (const auto* kind : world_.row->primaries) kinds_[objects::prefix_of(*kind, {})] = kind;
  for (const auto& watch : world_.row->watches)
    if (watch.kind) kinds_[objects::prefix_of(*watch.kind, {})] = watch.kind;
  poll();
  return {};
}

void ControllerActor::on(const Changed&) {
  check_host();
  read_changes();
}

// Returns the value for Reconcile::leader_since.
MonoTime ControllerActor::check_leader() {
  if (!world_.setup->has_leader) return leader_since_;
  if (!world_.setup->has_leader()) return MonoTime::max();
  const MonoTime now = context().now();
  if (now - std::exchange(leader_seen_, now) > world_.setup->bounds.outage_min) leader_since_ = now;
  return leader_since_;
}

void ControllerActor::poll() {
  check_leader();
  check_host();
  read_changes();
  passivate();
  // All controllers poll at the same multiples of the period, so that the process wakes up only
  // once.
  const Duration every = world_.setup->bounds.poll;
  context().later(
      every - context().now().time_since_epoch() % every, [this] { poll(); }, "poll");
}

void ControllerActor::check_host() {
  bool wanted = world_.setup->hosts(shard_);
  if (phase_ == Phase::idle && wanted) return raise_epoch();
  if (phase_ != Phase::hosting) return;
  if (!wanted || world_.setup->view().snapshot().shard_epoch(shard_) > epoch_) lose();
}

void ControllerActor::raise_epoch() {
  phase_ = Phase::raising;
  epoch_ = world_.setup->view().snapshot().shard_epoch(shard_).next();
  log::Transaction transaction;
  transaction.user = world_.row->user();
  transaction.records.push_back(log::record::ShardEpochRaise{shard_, epoch_, world_.setup->node});
  auto round = ++round_;
  auto reply = reply_here<store::Outcome>(world_.setup->bounds.outcome_deadline,
                                          [this, round](Result<store::Outcome> result) {
                                            if (round != round_) return;
                                            if (result.ok() && result->committed())
                                              return hosting_if_included();
                                            context().later(
                                                raise_again,
                                                [this, round] {
                                                  if (round == round_) lose();
                                                },
                                                "raise again");
                                          });
  world_.setup->propose(std::move(transaction), std::move(reply));
}

// The predecessor's last writes were committed before the new epoch. A view that includes the epoch
// therefore also includes them.
void ControllerActor::hosting_if_included() {
  objects::View view = world_.setup->view();
  auto have = view.snapshot().shard_epoch(shard_);
  if (have > epoch_) return lose();
  if (have < epoch_) {
    auto round = round_;
    context().later(
        include_again,
        [this, round] {
          if (round == round_) hosting_if_included();
        },
        "include");
    return;
  }
  phase_ = Phase::hosting;
  for (const auto& name : all_primaries(*world_.row, view))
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
  unseen_.clear();
  unswept_.clear();
  proposing_ = {};
  in_flight_ = 0;
  under_way_.clear();
  queue_ = WorkQueue(world_.setup->bounds.queue);
  auto round = round_;
  context().later(
      raise_again,
      [this, round] {
        if (round == round_) check_host();
      },
      "host again");
}

void ControllerActor::check_everything(const objects::View& view) {
  seen_ = view.revision();
  for (const auto& name : all_primaries(*world_.row, view)) {
    if (mine(name)) queue_.add(name, context().now());
  }
}

void ControllerActor::read_changes() {
  if (phase_ != Phase::hosting) return;
  auto changes = world_.setup->replica->changes_of(watched_resources_, seen_,
                                                   world_.setup->bounds.changes_max);
  objects::View view = world_.setup->view();
  if (!changes.ok()) {  // the watch window no longer contains all changes since seen_
    check_everything(view);
    return pump();
  }
  const MonoTime end = context().now() + read_step_max;
  Revision through = changes->through;
  const objects::Quarantine quarantine(view, component_of(*world_.row));
  for (const auto& change : changes->changes) {
    if (change.revision > through) break;
    enqueue(change, view, quarantine);
    if (context().now() > end) through = change.revision;
  }
  enqueue_neighbours(view);
  bool more = through > seen_;
  seen_ = std::max(seen_, through);
  std::erase_if(looked_ahead_,
                [&](const auto& reconciliation) { return reconciliation.second <= seen_; });
  pump();
  const auto read_on = [this] { read_changes(); };
  // Only a timer frees the thread; the actor would handle a message to itself at once.
  if (through < changes->through)
    context().later(read_pause, read_on, "read on");
  else if (more)
    context().reentry().post(read_on, "read on");
}

schema::KindPtr ControllerActor::watched_kind(std::string_view key, const objects::View& view) {
  auto after = kinds_.upper_bound(key);
  if (after != kinds_.begin() && key.starts_with((--after)->first)) return after->second;
  return world_.row->watches_every_kind() ? kind_of_key(view, key) : nullptr;
}

// The functions of the controller must not see a quarantined object, so it is unknown which objects
// its change affects.
void ControllerActor::enqueue_neighbours(const objects::View& view) {
  if (unswept_.empty() || context().now() < next_sweep_) return;
  next_sweep_ = context().now() + sweep_period;
  const auto changed = std::exchange(unswept_, {});
  const bool everywhere = changed.contains("");
  for (const auto& name : all_primaries(*world_.row, view))
    if (mine(name) && (everywhere || name.namespace_.empty() || changed.contains(name.namespace_)))
      queue_.add(name, context().now());
}

void ControllerActor::enqueue(const store::Change& change, const objects::View& view,
                              const objects::Quarantine& quarantine) {
  const auto& object = change.after ? change.after : change.before;
  const auto kind = watched_kind(object->key, view);
  if (!kind) return;
  if (!quarantine.skipped().empty() &&
      (quarantine.skips(object->key) ||
       objects::is_held(view, component_of(*world_.row), *object))) {
    unswept_.emplace(objects::split_key(object->key).namespace_);
    return;
  }
  const WorkMark mark = quarantine.mark(object->key);
  const auto decoded_as = [&, &cache = *world_.setup->cache](const schema::Kind& form) {
    return ObjectChange{kind, cache.get(form, change.before), cache.get(form, change.after)};
  };
  const bool is_pod = kind.get() == &objects::whole_kind(objects::pod_outline_kind());
  ObjectChange seen = decoded_as(is_pod ? objects::pod_outline_kind() : *kind);
  if (is_pod) seen.whole = [&] { return decoded_as(*kind); };
  if (!seen.before && !seen.after) return;
  for (const auto& name : keys_to_enqueue(*world_.row, seen, view)) {
    const auto reconciliation = looked_ahead_.find(name);
    if (reconciliation != looked_ahead_.end() && reconciliation->second >= change.revision) {
      if (const auto job = jobs_.find(name); job != jobs_.end())
        job->second.cause.add_change(change.revision);
    } else if (mine(name)) {
      enqueue_causes_[name].add_change(change.revision);
      queue_.add(name, context().now());
    }
  }
}

// Stops workload actors that have been idle for some time. If there are too many actors, stops all
// idle ones.
void ControllerActor::passivate() {
  const auto& bounds = world_.setup->bounds;
  auto idle_since = context().now() - bounds.passivate_after;
  bool many = world_.workloads->size() > bounds.workloads_max;
  for (auto at = world_.workloads->begin(); at != world_.workloads->end();) {
    bool idle = !jobs_.contains(at->first);
    if (!idle || (!many && at->second.second > idle_since)) {
      ++at;
      continue;
    }
    bool several = world_.row->primaries.size() > 1;
    std::string id = (several ? std::string(at->first.kind->plural) + "/" : "") + at->first.path();
    (void)world_.supervisor.send(StopChild{id, {}});
    at = world_.workloads->erase(at);
  }
}

// Sets the timer only if there are Events to write.
void ControllerActor::write_events_later() {
  if (writing_events_ || events_.empty()) return;
  writing_events_ = true;
  context().later(
      world_.setup->bounds.write_events_every,
      [this] {
        writing_events_ = false;
        write_events();
      },
      "events");
}

// Also after the shard has moved, because its next host does not know these Events.
void ControllerActor::write_events() {
  objects::View view = world_.setup->view();
  api::WriteContext write;
  write.caller = caller_of(*world_.row);
  write.manager.name = manager_of(*world_.row);
  write.now = context().wall();
  write.seed = context().random().next();
  const auto plan = events_.take(view, world_.setup->bounds.events_at_once_max);
  for (auto& proposal : admit(write, view, plan).proposals)
    world_.setup->propose(std::move(proposal.transaction), {});
  write_events_later();
}

}  // namespace shoal::controllers
