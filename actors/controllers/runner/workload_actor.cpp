#include "actors/controllers/runner/workload_actor.hpp"

#include "actors/controllers/framework/backpressure.hpp"
#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/slow_start.hpp"
#include "actors/controllers/runner/external_reconcile.hpp"
#include "actors/controllers/runner/reviews.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::controllers {
namespace {

// The replica is at most a moment behind the changes that the controller has read.
constexpr Duration view_retry = 2ms;

// A reconcile counts all pods of its object. To do so for each change of one of them would take a
// time that grows with the square of their number. After a reconcile, an object therefore rests for
// a multiple of the time that it took, and the changes meanwhile are handled together.
constexpr int rest_factor = 20;
constexpr Duration rest_max = 1s;
// A plan with this many units was worth its reconcile, and is usually followed by another one.
constexpr size_t large_plan_units = 250;

constexpr Duration keep_outlines_for = 3s;  // after the last reconcile

// The end of a quarantine does not enqueue the object.
constexpr Duration quarantine_recheck = 500ms;

}  // namespace

// A plan on its way through admission.
struct WorkloadActor::Planned {
  objects::View view;
  objects::Plan plan;
  api::WriteContext context;
  ReconciliationPtr reconciliation = std::make_shared<Reconciliation>();
  Reply<ReconciliationPtr> reply;
  std::optional<webhook::ReviewBatch> reviews = {};
};

WorkloadActor::WorkloadActor(Context& context, std::shared_ptr<const ShardSetup> shard,
                             ObjectName name, std::shared_ptr<ShardMemory> memory)
    : Actor(context),
      shard_(std::move(shard)),
      setup_(shard_->setup.get()),
      row_(&shard_->row),
      name_(std::move(name)),
      memory_(std::move(memory)) {}

WorkloadActor::~WorkloadActor() {
  drop_outlines();
}

void WorkloadActor::on(const Reconcile& m) {
  const bool has_turn = m.pods_max == unlimited_pods;  // others wait for its end
  if (const auto rest = rests_until_ - context().now(); rest > Duration::zero() && !has_turn) {
    send_later(rest, m);
    return;
  }
  objects::View view = setup_->view();
  if (view.revision() < m.at_least) {
    send_later(view_retry, m);
    return;
  }
  if (!shard_->external_state) return reconcile(view, m);
  // A late or repeated request must not replace the current one.
  if (m.task->number <= reconciles_) return;
  reconciles_ = m.task->number;
  external_reconcile_ = std::make_unique<ExternalReconcile>(context(), *shard_, name_, m);
  external_reconcile_->run({reconciles_, ReconcileStep::ask});
}

void WorkloadActor::on(const ProgramAnswered& m) {
  if (m.number == reconciles_) external_reconcile_->on(m);
}

void WorkloadActor::on(const CaughtUp& m) {
  if (m.number == reconciles_) external_reconcile_->on(m);
}

void WorkloadActor::on(const ContinueReconcile& m) {
  if (m.number == reconciles_) external_reconcile_->run(m);
}

void WorkloadActor::on(const WebhookAnswered& m) {
  if (external_reconcile_ && m.number == reconciles_) return external_reconcile_->on(m);
  const auto found = waiting_.find(m.number);
  if (found == waiting_.end() || !note_webhook_answer(*found->second->reviews, incarnation(), m))
    return;
  const WorkMark mark(component_of(*row_), stored_key(name_));
  admit_plan(std::move(waiting_.extract(found).mapped()), m.number);
}

void WorkloadActor::reconcile(const objects::View& view, const Reconcile& request) {
  auto planned = std::make_unique<Planned>(Planned{view, {}, {}});
  planned->reply = request.reply;
  Reconciliation& reconciliation = *planned->reconciliation;
  reconciliation.about = about_object(name_, view);
  reconciliation.revision = view.revision();
  reconciliation.times = request.times;
  const objects::Quarantine quarantine(view, component_of(*row_));
  const std::string key = stored_key(name_);
  if (quarantine.skips(key)) {
    reconciliation.requeue_after = quarantine_recheck;
    return request.reply.answer(planned->reconciliation);
  }
  const WorkMark mark = quarantine.mark(key);
  const auto usage = setup_->usage();
  const bool signs = row_->name == "certificate";
  const WallTime now = signs ? true_clock_of(context().clock()).wall() : context().wall();
  Inputs inputs{now,
                context().random().seed(),
                request.last,
                &reconciliation.times,
                setup_->tokens.get(),
                usage.get()};
  RecordedReads reads;
  if (row_->records_reads) inputs.reads = &reads;
  PodAllowance new_pods{request.pods_max};
  inputs.new_pods = &new_pods;
  inputs.kept = &kept_;
  inputs.failover = {setup_->unreachable_toleration, setup_->early_replacement};
  if (request.leader_since == MonoTime::max())
    inputs.leader_since = WallTime::max();
  else if (request.leader_since != MonoTime::min())
    inputs.leader_since = inputs.now - (context().now() - request.leader_since);
  reconciliation.times.begin_reconcile(inputs.now, context().now(), request.first_reconcile);
  const MonoTime began = context().now();
  kept_.settled = memory_->take(name_);
  kept_.settled.begin_reconcile(began);
  planned->plan = checked_reconcile(*row_, view, name_, inputs);
  if (!reconciliation.about.uid.empty()) memory_->put(name_, std::exchange(kept_.settled, {}));
  reconciliation.pods = new_pods.asked;
  keep_outlines();
  // A single slow reconcile may only mean that the thread was preempted.
  const Duration cost = context().now() - began;
  if (planned->plan.units.size() < large_plan_units)
    rests_until_ = began + cost + std::min(rest_factor * std::min(cost, last_cost_), rest_max);
  last_cost_ = cost;
  SHOAL_LOG_DEBUG(
      "reconcile",
      {{"revision", view.revision()}, {"writes", planned->plan.units.size()}, {"took_ms", cost}});

  reconciliation.reads = reads.all();
  planned->context = write_context(*setup_, inputs.now, context().random().seed());
  planned->context.caller = caller_of(*row_);
  planned->context.manager.name = manager_of(*row_);
  admit_plan(std::move(planned), ++reconciles_);
}

void WorkloadActor::keep_outlines() {
  const auto timer = std::exchange(drop_timer_, std::nullopt);
  if (timer) context().cancel(*timer);
  memory_->kept_bytes -= std::exchange(kept_bytes_, kept_.bytes());
  if (kept_bytes_ == 0) return;
  if ((memory_->kept_bytes += kept_bytes_) > kept_outlines_max_bytes) return drop_outlines();
  drop_timer_ = send_later(keep_outlines_for, DropOutlines{});
}

void WorkloadActor::drop_outlines() {
  memory_->kept_bytes -= std::exchange(kept_bytes_, 0);
  kept_ = {};
  drop_timer_.reset();
}

void WorkloadActor::admit_plan(std::unique_ptr<Planned> planned, uint64_t number) {
  const auto& webhook_calls = planned->context.webhook_calls;
  Admitted admitted = admit(planned->context, planned->view, planned->plan);
  if (webhook_calls && webhook_calls->is_waiting()) {
    ask_webhooks(planned->reviews.emplace(*setup_->webhooks.webhook_dispatcher, webhook_calls),
                 incarnation(), number);
    waiting_[number] = std::move(planned);
    return;
  }
  Reconciliation& reconciliation = *planned->reconciliation;
  reconciliation.proposals = std::move(admitted.proposals);
  reconciliation.settled = std::move(admitted.settled);
  reconciliation.reports = std::move(planned->plan.reports);
  reconciliation.requeue_after = planned->plan.requeue_after;
  planned->reply.answer(planned->reconciliation);
}

}  // namespace shoal::controllers
