#include "actors/controllers/runner/controller_actor.hpp"

#include "actors/controllers/runner/queue_metrics.hpp"
#include "actors/controllers/runner/read_watches.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::controllers {
namespace {

// Errors after which the transaction may be in the log, or may still get there.
bool is_unknown(const Status& status) {
  return status.code() == Code::timeout || status.code() == Code::unavailable;
}

// A change that has arrived meanwhile, or that arrives before the next reconcile, takes precedence.
std::optional<journal::Wake> next_cause(const journal::Wake& last, Revision written, bool failed,
                                        bool has_timer) {
  using journal::Trigger;
  if (failed) return journal::Wake{Trigger::retry, last.first, last.last};
  if (written) return journal::Wake{Trigger::progress, written};
  if (has_timer) return journal::Wake{Trigger::timer, last.first, last.last};
  return std::nullopt;
}

}  // namespace

ActorSpec shard_actor(ShardSetup shard, const SupervisorRef& supervisor, Ref<ControllerMail> ref) {
  const auto shared = std::make_shared<const ShardSetup>(std::move(shard));
  return worker<ControllerActor>("shard-" + std::to_string(shared->number), std::move(ref), shared,
                                 supervisor, std::make_shared<Workloads>(shared, supervisor));
}

ControllerActor::ControllerActor(Context& context, std::shared_ptr<const ShardSetup> shard,
                                 const SupervisorRef& supervisor,
                                 std::shared_ptr<Workloads> workloads)
    : Actor(context),
      shard_setup_(std::move(shard)),
      setup_(*shard_setup_->setup),
      row_(shard_setup_->row),
      workloads_(std::move(workloads)),
      shard_(row_.shard(shard_setup_->number)),
      queue_(setup_.bounds.queue),
      events_(component_of(row_), setup_.node) {
  if (setup_.metrics) metrics_ = std::make_unique<QueueMetrics>(*setup_.metrics, row_.name);
  if (shard_setup_->external_state)
    external_ =
        std::make_unique<ExternalShard>(context, queue_, shard_setup_->external_state, supervisor);
}

ControllerActor::~ControllerActor() {
  if (row_.records_reads) setup_.subscriptions->remove(this);
}

void ControllerActor::measure() {
  if (!metrics_) return;
  // Objects that only wait for a timer do not count as backlog.
  const auto due = queue_.next_due();
  const bool only_timers = due && *due > context().now();
  metrics_->show(only_timers ? 0 : queue_.waiting(), queue_.added(), in_flight_.size());
}

// Starts as many reconciles as allowed, and sets a timer for the next one that becomes due.
void ControllerActor::pump() {
  measure();
  if (phase_ != Phase::hosting || (external_ && external_->quarantined())) return;
  const auto names = queue_.take(context().now());
  if (metrics_)
    for (auto waited : queue_.waited()) metrics_->took(waited);
  measure();
  for (const auto& name : names) reconcile_object(name);
  SHOAL_INVARIANT(jobs_.size() == queue_.in_progress(), "each object in progress has a job");
  auto due = queue_.next_due();
  if (!due || (pump_at_ && *pump_at_ <= *due)) return;
  pump_at_ = *due;
  send_later(std::max(Duration(0), *due - context().now()), ReconcileDue{});
}

void ControllerActor::on(const ReconcileDue&) {
  pump_at_.reset();
  pump();
}

void ControllerActor::give_turns() {
  for (const auto& name : backpressure_.take_turns(context().now()))
    queue_.add(name, context().now());
}

void ControllerActor::reconcile_object(const ObjectName& name) {
  Reconcile request;
  request.pods_max = backpressure_.begin(name, context().now());
  request.at_least = std::max({seen_, committed_, setup_.view().revision()});
  if (request.at_least > seen_) looked_ahead_[name] = request.at_least;
  if (auto found = last_.find(name); found != last_.end()) {
    request.last = std::move(found->second);
    last_.erase(found);
  }
  if (auto found = times_.find(name); found != times_.end()) {
    request.times = std::move(found->second);
    times_.erase(found);
  }
  request.first_reconcile = unseen_.contains(name);
  request.leader_since = check_leader();
  request.reply = reply_as(Reconciled{round_, name}, setup_.bounds.reconcile_deadline);
  Job& job = jobs_[name] = {};
  job.began = context().now();
  job.pods_max = request.pods_max;
  const auto cause = enqueue_causes_.extract(name);
  job.cause = cause ? cause.mapped() : journal::Wake{journal::Trigger::scan};
  if (external_) request.task = external_->begin(name);
  workloads_->send(context(), name, std::move(request));
}

void ControllerActor::on(const Reconciled& m) {
  const ObjectName& name = m.object;
  auto found = jobs_.find(name);
  if (m.round != round_ || found == jobs_.end()) return;
  if (!m.status.ok()) {
    unseen_.insert(name);  // its FactTimes are lost
    return finish(name, true);
  }
  Reconciliation& reconciliation = *m.value;
  if (external_) external_->hold_proposals(name, reconciliation);
  unseen_.erase(name);
  if (!reconciliation.about.uid.empty() && !reconciliation.times.empty())
    times_[name] = std::move(reconciliation.times);
  Job& job = found->second;
  backpressure_.planned(name, reconciliation.pods, job.pods_max);
  if (reconciliation.pods > job.pods_max) {
    enqueue_causes_.try_emplace(name, job.cause);  // the plan of its turn does the same work
    give_turns();
  }
  if (reads_) {
    if (const auto changed = reads_->record(name, reconciliation, seen_)) {
      enqueue_causes_[name].add_change(*changed);
      queue_.add(name, context().now());
    }
    watch(reads_->resources());
  }
  if (reconciliation.program)
    job.program = std::make_unique<ProgramResult>(std::move(*reconciliation.program));
  job.about = reconciliation.about;
  job.requeue_after = reconciliation.requeue_after;
  job.last = std::move(reconciliation.settled);
  for (auto& proposal : reconciliation.proposals) job.waiting.push_back(std::move(proposal));
  if (job.program) job.reports.swap(reconciliation.reports);
  if (!job.about.uid.empty())
    for (const auto& report : reconciliation.reports)
      events_.note(job.about, report, context().wall(), context().now());
  write_events_later();
  if (job.waiting.empty()) return finish(name, job.last.refused > 0);
  if (job.program && job.program->last_proposal_waits) job.awaited_commits = job.waiting.size() - 1;
  proposing_.add(name, job.awaited_commits > 0 ? job.awaited_commits : job.waiting.size());
  propose_waiting();
}

void ControllerActor::propose_waiting() {
  while (!proposing_.empty() && in_flight_.size() < setup_.bounds.units_in_flight_max) {
    if (external_ && !external_->may_propose(in_flight_.size(), bytes_in_flight_)) return;
    const ObjectName name = proposing_.take();
    auto found = jobs_.find(name);
    if (found == jobs_.end() || found->second.waiting.empty()) continue;
    Job& job = found->second;
    Proposal next = std::move(job.waiting.front());
    job.waiting.pop_front();
    Unit unit{name,
              std::move(next.why),
              std::move(next.reports),
              written_keys(next.transaction),
              std::move(next.target),
              written_bytes(next.transaction)};
    if (may_propose(unit, next.transaction)) {
      ++job.in_flight;
      propose(std::move(unit), std::move(next), job.cause);
    } else {
      job.postponed = true;
      enqueue_causes_[name] = job.cause;  // the next plan does the same work
      finish_if_done(name);
    }
  }
}

// If it returns false, the object is requeued as soon as the result can be different.
bool ControllerActor::may_propose(const Unit& unit, const log::Transaction& transaction) {
  if (is_overtaken(transaction, setup_.view().snapshot())) {
    queue_.add(unit.name, context().now());
    return false;
  }
  return under_way_.begin(unit.name, unit.keys);
}

void ControllerActor::propose(Unit unit, Proposal proposal, journal::Wake cause) {
  SHOAL_INVARIANT(phase_ == Phase::hosting, "only the host of a shard proposes");
  const journal::Cause explained{cause, unit.why};
  bytes_in_flight_ += unit.bytes;
  in_flight_.emplace(++units_proposed_, std::move(unit));
  proposal.transaction.preconditions.push_back(log::precondition::AtShardEpoch{shard_, epoch_});
  auto reply = reply_as(UnitEnded{units_proposed_}, setup_.bounds.outcome_deadline);
  if (external_) reply = external_->with_audit(std::move(reply), std::move(proposal.audits));
  setup_.propose(std::move(proposal.transaction), std::move(reply), explained);
}

void ControllerActor::on(const UnitEnded& m) {
  const auto ended = in_flight_.extract(m.unit);
  if (ended.empty()) return;  // it belongs to an earlier period of hosting
  const Unit& unit = ended.mapped();
  const Result<store::Outcome> result = answer_in(m);
  if (!result.ok() && is_unknown(result.status())) return lose();
  if (result.ok() && result->refusal == store::Refusal::shard_epoch) return lose();
  SHOAL_INVARIANT(bytes_in_flight_ >= unit.bytes, "the bytes of a unit are counted");
  bytes_in_flight_ -= unit.bytes;
  if (result.ok() && result->committed()) committed_ = std::max(committed_, result->last);
  for (const auto& name : under_way_.end(unit.keys)) queue_.add(name, context().now());
  if (auto found = jobs_.find(unit.name); found != jobs_.end()) {
    note_outcome(found->second, unit, result);
    finish_if_done(unit.name);
  }
  propose_waiting();
  pump();
}

void ControllerActor::note_outcome(Job& job, const Unit& unit,
                                   const Result<store::Outcome>& result) {
  --job.in_flight;
  if (!result.ok() || !result->committed()) {
    add_refusal(job.last, unit.why, result.ok() ? store::to_status(*result) : result.status());
    return;
  }
  ++job.last.committed;
  if (result->first <= result->last) job.written = std::max(job.written, result->last);
  for (auto report : unit.reports) {
    const bool of_target = report.field == about_target;
    if (of_target) report.field.clear();
    events_.note(of_target ? unit.target : job.about, report, context().wall(), context().now());
  }
  write_events_later();
}

void ControllerActor::finish_if_done(const ObjectName& name) {
  auto found = jobs_.find(name);
  if (found == jobs_.end()) return;
  Job& job = found->second;
  if (job.in_flight == 0 && job.waiting.size() == 1 && job.awaited_commits > 0) {
    const bool all_committed = job.last.committed == job.awaited_commits;
    job.awaited_commits = 0;
    if (all_committed) return proposing_.add(name, 1);
    job.waiting.clear();
  }
  if (job.in_flight == 0 && job.waiting.empty()) finish(name, job.last.refused > 0);
}

void ControllerActor::finish(const ObjectName& name, bool failed) {
  auto found = jobs_.find(name);
  if (found == jobs_.end()) return;
  Job job = std::move(found->second);
  jobs_.erase(found);
  if (metrics_) metrics_->worked(context().now() - job.began, failed);
  const bool progress = job.last.committed > 0;
  WorkQueue::Done done{failed, progress, job.requeue_after, context().random().next()};
  if (external_) external_->end(name);
  if (job.program) {
    const ExternalShard::Finished finished{job.about.uid, *job.program, job.last, job.written,
                                           !failed && !job.postponed && !job.program->incomplete};
    if (!finished.complete) job.reports.clear();
    if (const auto event = external_->finish(name, finished, done)) job.reports.push_back(*event);
    for (auto& each : job.reports) events_.note(job.about, each, context().wall(), context().now());
    write_events_later();
  }
  // Requeue the object, because the plan's changes may call for another step and may not have been
  // read yet.
  if (done.progress && !done.failed) queue_.add(name, context().now());
  if (const auto cause = next_cause(job.cause, job.written, done.failed, bool(job.requeue_after)))
    enqueue_causes_.try_emplace(name, *cause);
  if (failed || progress) last_[name] = std::move(job.last);
  queue_.done(name, context().now(), done);
  // The next turn is given after the new pods have been counted.
  if (backpressure_.end(name)) (void)self().send(Changed{});
  pump();
}

void ControllerActor::on(const SyncProxy& m) {
  const auto reported = external_->sync(m);
  if (!reported) return;
  enqueue_causes_.try_emplace(*reported, journal::Wake{journal::Trigger::observation});
  queue_.add(*reported, context().now());
  pump();
}

}  // namespace shoal::controllers
