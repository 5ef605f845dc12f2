#include "actors/controllers/runner/external_reconcile.hpp"

#include <xxhash.h>

#include <algorithm>

#include "actors/controllers/decision/fights.hpp"
#include "actors/controllers/external/framing.hpp"
#include "actors/controllers/runner/actor_table.hpp"
#include "actors/controllers/runner/external_state.hpp"
#include "actors/controllers/runner/object_health.hpp"
#include "actors/runtime/services/cpu.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/quarantine.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::controllers {
namespace {

constexpr Duration unanswered_recheck = 20ms;  // while the program has too much to receive
constexpr Duration quarantined_recheck = 5s, catch_up_deadline = 10s;
constexpr uint64_t requeue_after_ms_max = 365ull * 24 * 3600 * 1000;

// Nothing is written but the Events, for which the controller needs a permission too.
std::shared_ptr<const external::Decision> events_only(const external::Decision& failed,
                                                      const std::string& why) {
  auto made = std::make_shared<external::Decision>();
  made->outcome = why;
  made->events.push_back({true, "ReconcileFailed", why});
  for (const auto& event : failed.events)
    if (made->events.size() < decision::events_max) made->events.push_back(event);
  return made;
}

Status check_decision(const external::Decision& decision, const ExternalBounds& bounds) {
  SHOAL_TRY(check_actors(decision.actors, bounds));
  return check_metrics(decision.metrics);
}

size_t total_size(const std::vector<std::string>& texts) {
  size_t bytes = 0;
  for (const auto& text : texts) bytes += text.size();
  return bytes;
}

bool may_change_specs(const std::vector<external::Unit>& units) {
  for (const auto& unit : units)
    for (const auto& operation : unit.operations)
      if (operation.verb != external::Verb::update_status) return true;
  return false;
}

}  // namespace

ExternalReconcile::ExternalReconcile(Context& context, const ShardSetup& shard, ObjectName name,
                                     Reconcile request)
    : context_(context),
      shard_(shard),
      external_state_(*shard.external_state),
      name_(std::move(name)),
      request_(std::move(request)),
      number_(request_.task->number) {
  result_->program.emplace();
}

ExternalReconcile::~ExternalReconcile() {
  set_unanswered(0);
}

void ExternalReconcile::run(const ContinueReconcile& next) {
  if (!result_) return;
  const MonoTime began = context_.now();
  if (const Duration wait = external_state_.cpu.delay(began); wait > Duration::zero())
    return (void)self_.send_later(wait, next);
  const MonoTime cpu_before = thread_cpu_clock().mono();
  switch (next.step) {
    case ReconcileStep::ask:
      ask();
      break;
    case ReconcileStep::serve:
      serve(next.read);
      break;
    case ReconcileStep::accept:
      accept();
      break;
    case ReconcileStep::admit:
      admit_decision();
      break;
  }
  // A busy machine stretches the elapsed time, and in a simulation no time elapses.
  external_state_.cpu.charge(
      began, std::min<Duration>(context_.now() - began, thread_cpu_clock().mono() - cpu_before));
}

bool ExternalReconcile::is_quarantined(const objects::View& view) const {
  const objects::Quarantine quarantine(view, component_of(shard_.row));
  return quarantine.skips(external_state_.controller_key) || quarantine.skips(stored_key(name_));
}

void ExternalReconcile::ask() {
  if (external_state_.unanswered_bytes > external_state_.options.bounds.unanswered_bytes_max)
    return (void)self_.send_later(unanswered_recheck,
                                  ContinueReconcile{number_, ReconcileStep::ask});
  const objects::View view = shard_.setup->view();
  result_->revision = view.revision();
  result_->about = about_object(name_, view);
  result_->program->gone = result_->about.uid.empty();
  if (result_->program->gone) return answer();
  if (is_quarantined(view)) {
    result_->requeue_after = quarantined_recheck;
    return fail("Quarantined", "shoald has failed on this object, and skips it; see its Events");
  }
  const WorkMark mark(component_of(shard_.row), stored_key(name_));
  const objects::ReadCheck readable;
  reader_ =
      std::make_unique<decision::Reader>(external_state_.scope, view, context_.random().seed());
  auto subject = reader_->subject(name_.namespace_, name_.name);
  if (!readable.ok()) return fail("ReadFailed", readable.status().message());
  if (!subject.ok())
    return fail(subject.status().code() == Code::forbidden ? "Forbidden" : "ReadFailed",
                subject.status().message());
  result_->program->gone = subject->object.empty();
  if (result_->program->gone) return answer();
  has_finalizer_ = subject->has_finalizer;
  external::Reconcile message;
  message.object = std::move(subject->object);
  message.children = std::move(subject->children);
  message.missing_kinds = std::move(subject->missing_kinds);
  message.deselected = subject->deselected;
  asked_at_ = context_.wall();
  message.now_unix_ms = to_unix_ns(asked_at_) / 1'000'000;
  message.seed = XXH3_64bits(subject->uid.data(), subject->uid.size());
  if (request_.task->actors_owner == subject->uid) message.actors = request_.task->actors;
  for (const auto& [why, status] : request_.last.reasons)
    message.refusals.push_back(excerpt((why.empty() ? "" : why + ": ") + status.message()));
  size_t bytes = message.object.size() + total_size(message.children);
  for (const auto& actor : message.actors) bytes += actor.report.size();
  ask_program(std::move(message), bytes);
}

// The shard enforces the deadlines. This one releases the view if the shard itself is stuck.
void ExternalReconcile::ask_program(external::ToProgram message, size_t bytes) {
  set_unanswered(bytes);
  const auto& bounds = external_state_.options.bounds;
  external_state_.link->shard.send_unbounded(
      AskProgram{name_, number_, std::move(message),
                 self_.reply_as(ProgramAnswered{number_},
                                external::debugging_deadline + bounds.answer_deadline)});
}

void ExternalReconcile::set_unanswered(size_t bytes) {
  external_state_.unanswered_bytes += bytes - std::exchange(unanswered_bytes_, bytes);
}

void ExternalReconcile::on(const ProgramAnswered& message) {
  set_unanswered(0);
  if (!message.status.ok()) return fail(no_answer_reason, message.status.message());
  decision_ = message.value.decision;
  run({number_, decision_ ? ReconcileStep::accept : ReconcileStep::serve, message.value.read});
}

void ExternalReconcile::serve(const external::Read& read) {
  // The oldest reconcile never waits, because a program may work on one at a time.
  const auto open = external_state_.link->oldest_open.get();
  if (external_state_.unanswered_bytes > external_state_.options.bounds.unanswered_bytes_max &&
      !open->empty() && open->begin()->first < read.reconcile)
    return (void)self_.send_later(unanswered_recheck,
                                  ContinueReconcile{number_, ReconcileStep::serve, read});
  const WorkMark mark(component_of(shard_.row), external_state_.controller_key);
  const objects::ReadCheck readable;
  auto items = reader_->read(read);
  external::Objects message;
  message.reconcile = read.reconcile;
  if (!readable.ok())
    message.error = readable.status().message();
  else if (!items.ok())
    message.error = items.status().message();
  else
    message.items = std::move(*items);
  const size_t bytes = total_size(message.items);
  ask_program(std::move(message), bytes);
}

void ExternalReconcile::accept() {
  const auto sent = decision_;
  const external::Decision& decided = *sent;
  const WorkMark mark(component_of(shard_.row), external_state_.controller_key);
  ProgramResult& program = *result_->program;
  if (const auto* error = std::get_if<std::string>(&decided.outcome)) {
    program.failure_reason = "ProgramFailed";
    program.failure_message = error->empty() ? "the program gave no reason" : excerpt(*error);
    decision_ = events_only(decided, program.failure_message);
  } else if (const Status valid = check_decision(decided, external_state_.options.bounds);
             !valid.ok()) {
    add_refusal(result_->settled, "", valid);
    return fail("InvalidDecision", valid.message());
  } else {
    program.decided = true;
    program.actors = decided.actors;
    program.metrics = decided.metrics;
    if (decided.requeue_after_ms > 0)
      result_->requeue_after =
          std::chrono::milliseconds(std::min(decided.requeue_after_ms, requeue_after_ms_max));
  }
  if (const auto* desired = std::get_if<external::Desired>(&decided.outcome)) {
    program.actors_start =
        desired->finalizer && !has_finalizer_ ? ActorsStart::later : ActorsStart::now;
    program.edits_object = may_change_specs(desired->units);
  }
  if (const auto* plan = std::get_if<external::Plan>(&decided.outcome)) {
    program.actors_start = ActorsStart::if_committed;
    program.edits_object = may_change_specs(plan->units);
  }
  write_ = write_context(*shard_.setup, context_.wall(), context_.random().seed());
  admit_decision();
}

void ExternalReconcile::admit_decision() {
  // The view of the reconcile knows neither a later quarantine nor a later revocation.
  const objects::View newest = shard_.setup->view();
  if (is_quarantined(newest))
    return fail("Quarantined", "shoald has failed on an answer of the program");
  const WorkMark mark(component_of(shard_.row), external_state_.controller_key);
  const objects::ReadCheck readable;
  decision::Memory memory = request_.task->memory ? *request_.task->memory : decision::Memory();
  decision::confirm_repairs(memory, request_.last.committed > 0 && request_.last.refused == 0);
  auto decided = decision::decide(external_state_.scope, reader_->view(), {newest, caught_up_},
                                  name_.namespace_, name_.name, *decision_, write_, memory);
  if (decided.needs_current_view)
    return external_state_.options.catch_up(self_.reply_as(CaughtUp{number_}, catch_up_deadline));
  if (write_.webhook_calls && write_.webhook_calls->is_waiting())
    return ask_webhooks(
        reviews_.emplace(*shard_.setup->webhooks.webhook_dispatcher, write_.webhook_calls), self_,
        number_);
  if (!readable.ok()) return fail("ReadFailed", readable.status().message());
  note_decided(std::move(decided));
  answer();
}

void ExternalReconcile::on(const WebhookAnswered& message) {
  if (!note_webhook_answer(*reviews_, self_, message)) return;
  reviews_.reset();
  run({number_, ReconcileStep::admit});
}

void ExternalReconcile::on(const CaughtUp& message) {
  if (!message.status.ok())
    return fail("WriteRefused",
                "the owners of hosts cannot be checked, because this node may be behind: " +
                    message.status.message());
  caught_up_ = true;
  run({number_, ReconcileStep::admit});
}

void ExternalReconcile::note_decided(decision::Decided decided) {
  ProgramResult& program = *result_->program;
  program.step =
      loop_step_of(*reader_, stored_key(name_), *request_.task, *decision_, decided, asked_at_);
  program.last_proposal_waits = decided.last_proposal_waits;
  program.incomplete = decided.incomplete;
  program.memory = std::make_shared<const decision::Memory>(std::move(decided.memory));
  reads_ = std::move(decided.reads);
  program.fights = std::move(decided.fights);
  result_->proposals = std::move(decided.admitted.proposals);
  result_->settled = std::move(decided.admitted.settled);
  result_->reports = std::move(decided.plan.reports);
  if (const auto after = decided.plan.requeue_after)
    result_->requeue_after = std::min(result_->requeue_after.value_or(*after), *after);
  const auto writes_object = [key = stored_key(name_)](const Proposal& proposal) {
    return std::ranges::count(proposal.transaction.writes, key, &log::Write::key) > 0;
  };
  if (program.edits_object)
    program.edits_object = std::ranges::any_of(result_->proposals, writes_object);
}

void ExternalReconcile::fail(std::string_view reason, std::string_view message) {
  ProgramResult& program = *result_->program;
  program.failure_reason = reason;
  program.failure_message = excerpt(message);
  program.decided = false;
  program.actors.clear();
  answer();
}

void ExternalReconcile::answer() {
  if (reader_)
    for (const auto& read : reader_->recorded().all()) reads_.add(read);
  result_->reads = reads_.all();
  reader_ = nullptr;
  decision_ = nullptr;
  write_ = {};
  request_.reply.answer(std::exchange(result_, nullptr));
}

}  // namespace shoal::controllers
