#include "actors/scheduler/runner/scheduler_actor.hpp"

#include <algorithm>
#include <utility>

#include "actors/scheduler/model/work_marks.hpp"
#include "actors/scheduler/proposals.hpp"
#include "actors/scheduler/runner/scheduler_metrics.hpp"
#include "actors/scheduler/scheduler_state.hpp"
#include "schema/base/invariant.hpp"
#include "storage/objects/quarantine.hpp"
#include "storage/store/object_body.hpp"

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

// Pods can be large. The actor reads objects of about this size in one step, and schedules pods of
// twice this size in one round. It lets other actors run in between.
constexpr size_t step_bytes_max = 2u << 20;
// If a round binds fewer pods while others wait, its namespace must let the others go first.
constexpr size_t productive_round_pods_min = 100;

// Returns how many pods at the beginning of the batch fit into one round.
size_t pods_of_round(const objects::View& view, const std::vector<PendingPod>& batch) {
  if (!batch.front().cls->group.empty()) return batch.size();
  size_t pods = 0;
  for (size_t bytes = 0; pods < batch.size() && bytes < 2 * step_bytes_max; ++pods)
    bytes += stored_size(view, batch[pods]);
  return pods;
}

}  // namespace

// The pods of one round, from taking them out of the queue to the last outcome.
struct PlannedRound {
  std::vector<PendingPod> batch;
  std::vector<Decision> decisions;
  std::vector<Proposal> proposals;  // without their transactions, once they are proposed
  std::vector<PodReport> reports;
  MonoTime began{};
  WallTime decided{};
  size_t in_flight = 0;
  bool trouble = false;
  size_t bound = 0;  // pods
};

struct SchedulerActor::State {
  static constexpr const char* allocations_component = "device-allocations";

  std::shared_ptr<const SchedulerSetup> setup;
  SchedulerState scheduler_state;
  bool is_built = false;  // the state corresponds to the revision `seen`
  Revision seen;
  // The view that the state is catching up with. It does not change until it is reached, so that
  // a stream of changes cannot postpone the next round forever.
  std::optional<objects::View> target;
  objects::Quarantine::Keys skipped;     // the quarantined objects, which the state lacks
  objects::Quarantine::Keys unreadable;  // the claims whose devices are unknown as well
  std::optional<SchedulerState::LoadPosition> loading;  // set while the state is rebuilt
  std::optional<ShardEpoch> epoch;                      // set while this node hosts the shard
  bool missed_change = false;  // a notification arrived after `target` was chosen
  bool raising = false;
  PlannedRound round;
  std::optional<TimerId> timer;
  std::unique_ptr<SchedulerMetrics> metrics;  // null without a metrics registry

  explicit State(std::shared_ptr<const SchedulerSetup> s) : setup(std::move(s)) {
    if (setup->metrics) metrics = std::make_unique<SchedulerMetrics>(*setup->metrics);
  }

  bool hosts() const { return !setup->hosts || setup->hosts(setup->shard); }

  void begin_rebuild() {
    scheduler_state = {};
    scheduler_state.profiles = setup->profiles ? *setup->profiles : Profiles();
    loading.emplace();
    skipped = objects::Quarantine(*target, scheduler_component).skipped();
    unreadable = objects::Quarantine(*target, allocations_component).skipped();
    seen = target->revision();
    is_built = true;
  }

  // Returns false if the state must be rebuilt. Pods that come and go in a namespace that is on
  // hold must not cause that, or their owner could keep the scheduler busy.
  bool follow_quarantines() {
    const objects::Quarantine quarantine(*target, scheduler_component);
    std::vector<std::string> changed;
    std::ranges::set_symmetric_difference(skipped, quarantine.skipped(),
                                          std::back_inserter(changed));
    if (changed.empty()) return true;
    constexpr std::string_view pods = "/pods/";
    for (const auto& key : changed) {
      if (!key.starts_with(pods)) return false;
      const std::string pod = key.substr(pods.size());
      if (scheduler_state.cluster.knows(pod) || scheduler_state.queue.waiting_pod(pod))
        return false;
      if (!quarantine.skips(key) && target->snapshot().get(key)) return false;
    }
    skipped = quarantine.skipped();
    return true;
  }

  // Updates the state towards `target`. Returns how long to wait before the next step, or nothing
  // if the state has reached it.
  std::optional<Duration> catch_up(MonoTime now) {
    if (!is_built || !follow_quarantines() ||
        unreadable != objects::Quarantine(*target, allocations_component).skipped())
      begin_rebuild();
    if (loading && !scheduler_state.load(*target, *loading, step_bytes_max)) return Duration{};
    loading.reset();
    for (size_t bytes = 0; seen < target->revision();) {
      if (bytes > step_bytes_max) return Duration{};
      auto got = setup->replica->changes_of(watched_resources(), seen, setup->bounds.changes_max);
      if (!got.ok()) {
        begin_rebuild();
        return Duration{};
      }
      if (got->through <= seen) return window_lag;
      Revision end = std::min(got->through, target->revision());
      for (const auto& change : got->changes) {
        if (change.revision > end) break;
        if (change.after) bytes += store::body_size(*change.after);
        if (bytes > step_bytes_max) end = change.revision;
      }
      see(got->changes, end, now);
      seen = end;
    }
    return {};
  }

  // Only the last state of each object matters, so only that is decoded. An object that cannot be
  // decoded is skipped; what was known about it stays.
  void see(const std::vector<store::Change>& changes, Revision end, MonoTime now) {
    std::map<std::string_view, const store::Change*> last;
    for (const auto& change : changes) {
      const auto& object = change.after ? change.after : change.before;
      if (change.revision <= end && watched_kind(object->key)) last[object->key] = &change;
    }
    for (const auto& [key, change] : last) {
      const bool hidden = skipped.contains(key);  // see SchedulerState::load()
      if (hidden && watched_kind(key)->plural != "resourceclaims") continue;
      if (is_skipped(unreadable, key)) continue;
      const WorkMark mark(hidden ? allocations_component : scheduler_component, key);
      objects::BoxPtr box;
      if (change->after) box = setup->cache->get(*watched_kind(key), change->after);
      if (box || !change->after)
        scheduler_state.see(std::string(key) + (hidden ? " (quarantined)" : ""), box, now);
    }
  }

  // Keeps one namespace with expensive or unschedulable pods from using up all rounds. The last pod
  // of a round is the one that has ended it.
  void share_rounds(size_t taken) {
    auto& queue = scheduler_state.queue;
    const bool others_wait = round.batch.size() < taken || queue.has_ready();
    const auto placed =
        std::ranges::count_if(round.decisions, [](const auto& each) { return !each.diagnosis; });
    if (others_wait && std::cmp_less(placed, productive_round_pods_min))
      queue.let_others_go_first(round.batch.back().namespace_);
    else
      queue.end_turns();
  }

  template <class Pod>
  void record_event(const Pod& pod, bool warning, std::string reason, std::string message) {
    if (!setup->events || round.reports.size() >= setup->bounds.reports_max) return;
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

store::ResourceFilter SchedulerActor::watched_resources() {
  return scheduler::watched_resources();
}

Status SchedulerActor::start() {
  reconcile();
  return {};
}

bool SchedulerActor::warm() const {
  return !state_->hosts() || (state_->epoch && state_->is_built && !state_->target);
}

void SchedulerActor::on(const Changed&) {
  state_->missed_change |= state_->target.has_value();
  reconcile();
}

void SchedulerActor::reconcile() {
  auto& s = *state_;
  if (s.raising || s.round.in_flight) return;  // called again afterwards
  // All actors that poll do so at the same multiples of the period, so that the process wakes up
  // only once.
  const Duration every = s.setup->bounds.poll;
  check_later(every - context().now().time_since_epoch() % every);
  if (!s.hosts()) {
    if (s.metrics && s.is_built) s.metrics->show({});
    if (s.is_built) s.scheduler_state = {};
    s.epoch.reset();
    s.target.reset();
    s.is_built = false;
    return;
  }
  if (!s.epoch) return raise_epoch(s.setup->view());
  if (!s.target) {
    auto newest = s.setup->view();
    if (s.is_built && newest.revision() < s.seen) return;
    s.target = std::move(newest);
  }
  if (const auto wait = s.catch_up(context().now())) return check_later(*wait);
  const objects::View view = *std::exchange(s.target, std::nullopt);
  s.scheduler_state.settle();
  run_round(view);
  if (s.metrics) s.metrics->show(s.scheduler_state.queue.sizes());
  if (s.round.in_flight) return;
  // Notifications that arrived while the state was catching up had no effect.
  const bool behind = std::exchange(s.missed_change, false);
  if (behind || s.scheduler_state.queue.sizes().active > 0) return check_later({});
  if (auto due = s.scheduler_state.queue.next_due())
    check_later(std::clamp(*due - context().now(), Duration{}, s.setup->bounds.poll));
}

void SchedulerActor::check_later(Duration delay) {
  auto& s = *state_;
  if (s.timer) context().cancel(*s.timer);
  s.timer = send_later(delay, RunRound{});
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
  s.setup->propose(std::move(raise),
                   reply_as(EpochRaised{next.value}, s.setup->bounds.outcome_deadline));
}

void SchedulerActor::on(const EpochRaised& m) {
  auto& s = *state_;
  s.raising = false;
  s.is_built = false;
  if (!m.status.ok()) return check_later(after_trouble);
  if (m.value.committed()) s.epoch = ShardEpoch{m.epoch};
  check_later({});
}

void SchedulerActor::run_round(const objects::View& view) {
  auto& s = *state_;
  auto& round = s.round;
  SHOAL_INVARIANT(s.epoch && !round.in_flight,
                  "a round needs an epoch and the end of the last round");
  const size_t normal = s.setup->bounds.round_pods_max;
  const bool went_well = round.bound > 0 && round.bound == round.batch.size();
  round = {};
  round.batch =
      s.scheduler_state.take(context().now(), went_well ? normal * large_round_factor : normal);
  if (round.batch.empty()) return;
  const size_t taken = round.batch.size();
  round.batch.resize(pods_of_round(view, round.batch));
  round.began = context().now();
  const auto& bounds = s.setup->bounds;
  round.decisions = schedule(s.scheduler_state.cluster, round.batch,
                             {context().random().next(), /*explained_nodes_max=*/0,
                              &s.scheduler_state.profiles, bounds.round_refusals_max});
  const bool large = round.decisions.size() > normal && round.batch.front().cls->group.empty();
  // Each pod that must wait needs a transaction of its own.
  for (size_t at = normal; large && at < round.decisions.size(); ++at)
    if (round.decisions[at].diagnosis) round.decisions.resize(at);
  round.batch.resize(round.decisions.size());  // settle() makes the other pods ready again
  s.share_rounds(taken);
  if (s.metrics) {
    s.metrics->algorithm.observe(context().now() - round.began);
    s.metrics->round_pods.observe(static_cast<double>(round.batch.size()));
  }
  api::WriteContext write;
  write.caller = scheduler_caller();
  write.manager.name = api::manager_scheduler;
  write.now = round.decided = context().wall();
  write.seed = context().random().seed();
  auto planned = plan_round(write, view, {s.setup->shard, *s.epoch}, round.batch, round.decisions,
                            s.setup->bounds.node_pods_max);
  if (large) combine_bindings(planned.list, large_round_nodes_per_transaction);
  park_failed(planned.impossible);
  round.proposals = std::move(planned.list);
  round.in_flight = round.proposals.size();
  for (size_t at = 0; at < round.proposals.size(); ++at) propose(at);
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
    s.scheduler_state.queue.park(pod_key(pod.namespace_, pod.name), context().now());
    if (decisions[at].nomination.for_volumes) continue;
    s.record_event(pod, true, "FailedScheduling", why->message);
    if (s.metrics) s.metrics->unschedulable.add(context().now() - s.round.began);
  }
}

void SchedulerActor::propose(size_t position) {
  auto& s = *state_;
  Proposal& proposal = s.round.proposals[position];
  const journal::Cause cause = cause_of(proposal);
  s.setup->propose(std::exchange(proposal.transaction, {}),
                   reply_as(ProposalEnded{position}, s.setup->bounds.outcome_deadline), cause);
}

void SchedulerActor::on(const ProposalEnded& m) {
  auto& s = *state_;
  const Proposal& proposal = s.round.proposals[m.position];
  const Result<store::Outcome> outcome = answer_in(m);
  if (proposal.binds) measure(proposal.pods, outcome);
  if (outcome.ok() && outcome->committed()) {
    s.record_committed(proposal);
  } else if (!proposal.binds) {
    // The pod is parked, and would wait for effects that this transaction does not have.
    const auto& pod = s.round.batch[proposal.pods.front()];
    s.scheduler_state.queue.activate(context().now(), pod_key(pod.namespace_, pod.name));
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
  s.round.trouble ? check_later(after_trouble) : reconcile();
}

void SchedulerActor::measure(const std::vector<size_t>& pods,
                             const Result<store::Outcome>& outcome) {
  auto* metrics = state_->metrics.get();
  if (!metrics) return;
  auto& attempts = outcome.ok() && outcome->committed() ? metrics->scheduled : metrics->error;
  for (size_t i = 0; i < pods.size(); ++i) attempts.add(context().now() - state_->round.began);
}

void SchedulerActor::hand_over_reports() {
  auto& reports = state_->round.reports;
  if (!reports.empty())
    (void)state_->setup->events.send(objects::PodReports{std::exchange(reports, {})});
}

}  // namespace shoal::scheduler
