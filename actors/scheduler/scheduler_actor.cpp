#include "actors/scheduler/scheduler_actor.hpp"

#include <algorithm>

#include "actors/scheduler/proposals.hpp"
#include "actors/scheduler/scheduler_measures.hpp"
#include "actors/scheduler/scheduler_state.hpp"

namespace shoal::scheduler {
namespace {

// Wait if the watch window is behind the view.
constexpr Duration window_lag = std::chrono::milliseconds(1);
// Wait if there is no leader or if a queue is full.
constexpr Duration after_trouble = std::chrono::milliseconds(50);

// Several controllers together create more pods during one commit than a normal round binds. After
// a round in which everything succeeded, the next one may therefore be larger. Its nodes share
// transactions, because a process can have only a limited number of them in flight. A refusal then
// delays the pods of other nodes too, but only until the next round, which is a normal one.
constexpr size_t large_round_factor = 4, large_round_nodes_per_transaction = 16;

}  // namespace

// The pods of one round, from taking them out of the queue to the last outcome.
struct Round {
  std::vector<PendingPod> batch;
  std::vector<Decision> decisions;
  std::vector<PodReport> reports;
  MonoTime began{};
  WallTime decided{};
  size_t in_flight = 0;
  bool trouble = false;
  size_t bound = 0;  // pods
};

struct SchedulerActor::State {
  std::shared_ptr<const SchedulerSetup> setup;
  SchedulerState scheduler_state;
  bool drawn = false;  // the state corresponds to the revision `seen`
  Revision seen;
  std::optional<ShardEpoch> epoch;  // set while this node hosts the shard
  bool raising = false;
  Round round;
  std::optional<TimerId> timer;
  std::unique_ptr<SchedulerMeasures> measures;  // null without a metrics registry

  explicit State(std::shared_ptr<const SchedulerSetup> s) : setup(std::move(s)) {
    if (setup->metrics) measures = std::make_unique<SchedulerMeasures>(*setup->metrics);
  }

  bool hosts() const { return !setup->hosts || setup->hosts(setup->shard); }

  void redraw(const objects::View& view) {
    scheduler_state = SchedulerState::of(view, setup->profiles ? *setup->profiles : Profiles());
    seen = view.revision();
    drawn = true;
  }

  // Updates the state to exactly this view. Returns false if the watch window does not reach that
  // far yet.
  bool catch_up(const objects::View& view, MonoTime now) {
    if (!drawn) return redraw(view), true;
    const Revision target = view.revision();
    while (seen < target) {
      auto got = setup->changes(watched_resources(), seen, setup->bounds.changes_max);
      if (!got.ok()) return redraw(view), true;
      if (got->through <= seen) return false;
      see(got->changes, target, now);
      seen = std::min(got->through, target);
    }
    return true;
  }

  // Only the last state of each object matters, so only that is decoded. An object that cannot be
  // decoded is skipped; what was known about it stays.
  void see(const std::vector<store::Change>& changes, Revision target, MonoTime now) {
    std::map<std::string_view, const store::Change*> last;
    for (const auto& change : changes) {
      const auto& object = change.after ? change.after : change.before;
      if (change.revision <= target && watched_kind(object->key)) last[object->key] = &change;
    }
    for (const auto& [key, change] : last) {
      objects::BoxPtr box;
      if (change->after) box = setup->cache->get(*watched_kind(key), change->after);
      if (box || !change->after) scheduler_state.see(key, box, now);
    }
  }

  template <class Pod>
  void record_event(const Pod& pod, bool warning, std::string reason, std::string message) {
    if (!setup->report || round.reports.size() >= setup->bounds.reports_max) return;
    round.reports.push_back({pod.namespace_,
                             pod.name,
                             pod.uid,
                             {warning, std::move(reason), std::move(message)},
                             round.decided});
  }

  void record_committed(const Proposal& proposal) {
    if (proposal.binds) round.bound += proposal.pods.size();
    for (const size_t at : proposal.pods) {
      const auto& pod = round.batch[at];
      const auto& decision = round.decisions[at];
      if (proposal.binds)
        record_event(pod, false, "Scheduled", assigned_message(pod, decision.node));
      for (const auto& victim : proposal.victims)
        record_event(victim, false, "Preempted",
                     "Preempted by pod " + pod.uid + " on node " + decision.nomination.node);
    }
  }
};

SchedulerActor::SchedulerActor(Context& context, std::shared_ptr<const SchedulerSetup> setup)
    : Actor(context), state_(std::make_unique<State>(std::move(setup))) {}
SchedulerActor::~SchedulerActor() = default;

store::Resources SchedulerActor::watched_resources() {
  return scheduler::watched_resources();
}

Status SchedulerActor::start() {
  look();
  return {};
}

void SchedulerActor::on(const Changed&) {
  look();
}

void SchedulerActor::look() {
  auto& s = *state_;
  if (s.raising || s.round.in_flight) return;  // called again afterwards
  // All actors that poll do so at the same multiples of the period, so that the process wakes up
  // only once.
  const Duration every = s.setup->bounds.poll;
  look_later(every - context().now().time_since_epoch() % every);
  if (!s.hosts()) {
    if (s.measures && s.drawn) s.measures->show({});
    if (s.drawn) s.scheduler_state = {};
    s.epoch.reset();
    s.drawn = false;
    return;
  }
  auto view = s.setup->view();
  if (!s.epoch) return raise_epoch(view);
  if (s.drawn && view.revision() < s.seen) return;
  if (!s.catch_up(view, context().now())) return look_later(window_lag);
  s.scheduler_state.settle();
  run_round(view);
  if (s.measures) s.measures->show(s.scheduler_state.queue.sizes());
  if (s.round.in_flight) return;
  if (s.scheduler_state.queue.sizes().active > 0) return look_later({});
  if (auto due = s.scheduler_state.queue.next_due())
    look_later(std::clamp(*due - context().now(), Duration{}, s.setup->bounds.poll));
}

void SchedulerActor::look_later(Duration delay) {
  auto& s = *state_;
  if (s.timer) context().cancel(*s.timer);
  s.timer = context().later(
      delay,
      [this] {
        state_->timer.reset();
        look();
      },
      "look");
}

// After this, transactions of the previous host are refused. Those committed before are part of the
// next view.
void SchedulerActor::raise_epoch(const objects::View& view) {
  auto& s = *state_;
  const ShardEpoch next = view.snapshot().shard_epoch(s.setup->shard).next();
  log::Transaction raise;
  raise.user = scheduler_caller().user;
  raise.records.push_back(log::record::ShardEpochRaise{s.setup->shard, next, s.setup->node});
  s.raising = true;
  auto then = [this, next](Result<store::Outcome> outcome) {
    auto& s = *state_;
    s.raising = false;
    s.drawn = false;
    if (!outcome.ok()) return look_later(after_trouble);
    if (outcome->committed()) s.epoch = next;
    look_later({});
  };
  s.setup->propose(std::move(raise),
                   reply_here<store::Outcome>(s.setup->bounds.outcome_deadline, std::move(then)));
}

void SchedulerActor::run_round(const objects::View& view) {
  auto& s = *state_;
  auto& round = s.round;
  const size_t normal = s.setup->bounds.round_pods_max;
  const bool went_well = round.bound > 0 && round.bound == round.batch.size();
  round = {};
  round.batch = s.scheduler_state.take(context().now(),
                                             went_well ? normal * large_round_factor : normal);
  if (round.batch.empty()) return;
  round.began = context().now();
  const auto& bounds = s.setup->bounds;
  round.decisions = schedule(s.scheduler_state.cluster, round.batch,
                             {context().random().next(), bounds.explained_nodes_max,
                              &s.scheduler_state.profiles, bounds.round_refusals_max});
  const bool large = round.decisions.size() > normal && round.batch.front().cls->group.empty();
  // Each pod that must wait needs a transaction of its own.
  for (size_t at = normal; large && at < round.decisions.size(); ++at)
    if (round.decisions[at].diagnosis) round.decisions.resize(at);
  round.batch.resize(round.decisions.size());  // settle() makes the other pods ready again
  if (s.measures) {
    s.measures->algorithm.observe(context().now() - round.began);
    s.measures->round_pods.observe(static_cast<double>(round.batch.size()));
  }
  api::WriteContext write;
  write.caller = scheduler_caller();
  write.manager.name = api::manager_scheduler;
  write.now = round.decided = context().wall();
  write.seed = context().random().next();
  auto planned = plan_round(write, view, {s.setup->shard, *s.epoch}, round.batch, round.decisions,
                            s.setup->bounds.node_pods_max);
  if (large) combine_bindings(planned.list, large_round_nodes_per_transaction);
  park_failed(planned.impossible);
  round.in_flight = planned.list.size();
  for (auto& proposal : planned.list) propose(std::move(proposal));
  if (!round.in_flight) hand_over_reports();
}

void SchedulerActor::park_failed(const std::vector<std::pair<size_t, Status>>& impossible) {
  auto& s = *state_;
  auto& decisions = s.round.decisions;
  for (const auto& [at, status] : impossible) {
    const std::string step = decisions[at].victims.empty() ? "binding" : "preemption";
    decisions[at] = {
        {}, std::make_shared<Diagnosis>(Diagnosis{step + " rejected: " + status.message(), {}})};
  }
  for (size_t at = 0; at < decisions.size(); ++at) {
    const auto& why = decisions[at].diagnosis;
    if (!why) continue;
    const auto& pod = s.round.batch[at];
    s.scheduler_state.queue.park(pod_key(pod.namespace_, pod.name), why, context().now());
    if (decisions[at].nomination.for_volumes) continue;
    s.record_event(pod, true, "FailedScheduling", why->message);
    if (s.measures) s.measures->unschedulable.add(context().now() - s.round.began);
  }
}

void SchedulerActor::propose(Proposal proposal) {
  auto& s = *state_;
  auto transaction = std::exchange(proposal.transaction, {});
  auto then = [this, proposal = std::move(proposal)](Result<store::Outcome> outcome) {
    auto& s = *state_;
    if (proposal.binds) measure(proposal.pods, outcome);
    if (outcome.ok() && outcome->committed()) {
      s.record_committed(proposal);
    } else if (!proposal.binds) {
      // The pod is parked, and would wait for effects that this transaction does not have.
      const auto& pod = s.round.batch[proposal.pods.front()];
      s.scheduler_state.queue.wake(context().now(), pod_key(pod.namespace_, pod.name));
    }
    // Another node hosts the shard now; take over again only if the placement says so.
    if (outcome.ok() && outcome->refusal == store::Refusal::shard_epoch) s.epoch.reset();
    // The transaction may still be committed, and no placement sequence protects a device that
    // several nodes can reach. A new epoch settles the question before the next allocation.
    for (const size_t at : proposal.pods)
      if (!outcome.ok() && !s.round.decisions[at].claims.empty()) s.epoch.reset();
    if (!outcome.ok() || !s.epoch) s.round.trouble = true;
    if (--s.round.in_flight) return;
    hand_over_reports();
    s.round.trouble ? look_later(after_trouble) : look();
  };
  s.setup->propose(std::move(transaction),
                   reply_here<store::Outcome>(s.setup->bounds.outcome_deadline, std::move(then)));
}

void SchedulerActor::measure(const std::vector<size_t>& pods,
                             const Result<store::Outcome>& outcome) {
  auto* measures = state_->measures.get();
  if (!measures) return;
  auto& attempts = outcome.ok() && outcome->committed() ? measures->scheduled : measures->error;
  for (size_t i = 0; i < pods.size(); ++i) attempts.add(context().now() - state_->round.began);
}

void SchedulerActor::hand_over_reports() {
  auto& reports = state_->round.reports;
  if (!reports.empty()) state_->setup->report(std::exchange(reports, {}));
}

void SchedulerActor::on(const Explain& m) {
  const auto* parked = state_->scheduler_state.queue.find(pod_key(m.namespace_, m.name));
  if (!parked) return m.reply.answer(Status(Code::not_found, "no such pod waits for a node"));
  Explanation out;
  out.attempts = parked->attempts;
  if (parked->diagnosis) {
    out.message = parked->diagnosis->message;
    out.nodes = parked->diagnosis->nodes;
    out.next_attempt = context().wall() + (parked->due - context().now());
  }
  m.reply.answer(std::move(out));
}

}  // namespace shoal::scheduler
