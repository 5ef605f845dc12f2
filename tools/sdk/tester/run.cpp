// A run installs the controller, plays the steps of the scenario, and then plays its ending.

#include "tools/sdk/tester/run.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/controllers/testing/properties.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

using objects::Propagation;
using Verb = scenario::Step::Verb;

// Each step ends at a multiple of this time, so that faults rarely change the time of later steps.
constexpr Duration slot = 10s;
// Limits the wait while only others are active, such as a pod that keeps restarting.
constexpr Duration foreign_activity_max = 60s;
// Limits the wait for the timers and the retries of real actors.
constexpr Duration actor_activity_max = 15min;
// One fault may delay the program by this time. A frozen view takes the longest.
constexpr Duration delay_per_fault = 10s;
constexpr Duration fault_delay_max = 15min;
// While a view is frozen, the World makes a turn at least this often.
constexpr Duration frozen_turn = 500ms;
// Each variation begins this much later, which changes each digit of a date and a time.
constexpr Duration variation_shift = 397 * 24h + 7h + 13min + 20s;
// A slow program takes this long for each reconcile.
constexpr Duration slow_reconcile = 1s;

scenario::Object pattern_of(const external::Kind& kind) {
  return {json::Members{{"apiVersion", kind.api_version}, {"kind", kind.kind}}};
}

std::string user_of(const external::ControllerSpec& spec) {
  return "system:serviceaccount:" + spec.serviceAccount.namespace_ + ":" + spec.serviceAccount.name;
}

Propagation propagation_of(const scenario::Step& step) {
  if (step.cascade == "orphan") return Propagation::orphan;
  if (step.cascade == "foreground") return Propagation::foreground;
  return Propagation::background;
}

// A view stays frozen for a number of turns. An idle World makes few turns, so during a wait they
// would last for minutes.
controllers::testing::Faults with_short_freezes(controllers::testing::World& world,
                                                controllers::testing::Faults faults) {
  if (!faults.frozen) return faults;
  faults.frozen = [&world, frozen = faults.frozen] {
    if (!frozen()) return false;
    const MonoTime now = world.clock().mono();
    world.step_program_at(now + frozen_turn - now.time_since_epoch() % frozen_turn);
    return true;
  };
  return faults;
}

}  // namespace

std::string failure_text(const controllers::FailingObject& failing, const std::string& kind) {
  return fmt::format("The reconcile of {} {} fails ({}): {}", kind, failing.name, failing.reason,
                     trim(failing.message));
}

Outcome play(Harness& harness, const Attempt& attempt) {
  if (const Status revived = harness.revive(); !revived.ok())
    return {.finding = finding_of(revived)};
  if (harness.fake) {
    if (const Status reset = harness.fake->reset(); !reset.ok())
      return {.finding = Finding{Mistake::bad_scenario, reset.message()}};
    if (!harness.reuses_actor_session) harness.actor_session.reset();
  }

  Outcome outcome = Run(harness, attempt).play();

  // A client's pool of connections would not survive the restart of the fake.
  const bool restarts_fake = harness.fake && harness.scenario.outside->reset.empty();
  if (restarts_fake && harness.fake->proxy().has_connections()) harness.actor_session.reset();
  if (is_mistake(outcome.finding, Mistake::out_of_time)) harness.cut_short = true;
  return outcome;
}

Run::Run(Harness& harness, const Attempt& attempt)
    : harness_(harness),
      attempt_(attempt),
      cluster_(attempt.trial.seed, pattern_of(harness.description.primary)),
      recorder_(cluster_, harness.scenario, user_of(harness.spec), outcome_.story),
      actors_(harness.scenario, outcome_.story),
      real_actors_(harness, cluster_.world(), outcome_.story, attempt.call_fault, attempt.variation,
                   std::bind_front(&Run::fail, this)) {
  if (harness.review_session) cluster_.set_reviewer(std::bind_front(&Harness::review, &harness));

  auto& world = cluster_.world();
  world.clock().advance(attempt.variation * variation_shift);
  if (attempt.trial.faults)
    world.set_faults(with_short_freezes(world, attempt.trial.faults(world)));

  harness.delete_early = [this](Propagation way) {
    deleted_early_ = true;
    delete_primaries(way);
  };
}

Outcome Run::play() && {
  first_resources_ = real_actors_.resources();
  if (attempt_.generated) tell("test", "changes the scenario: " + attempt_.generated->text());
  install();
  start_program();
  play_steps();
  outcome_.follows_time = recorder_.timer_has_written();
  if (!over()) play_ending();

  outcome_.outside = real_actors_.record();
  real_actors_.stop_all();
  for (const auto& type : actors_.played_types())
    harness_.notes.insert("The code of the actor " + type +
                          " was not tested. It runs if the scenario has the section `outside`, and "
                          "no rule for it under `actors`");
  relay_.reset();
  outcome_.proposals = recorder_.proposals();
  outcome_.notifications = cluster_.world().notifications();
  return std::move(outcome_);
}

// Applies the manifests and the given objects. Objects that depend on a definition or a namespace
// can be applied only after the controllers have set that up.
void Run::install() {
  for (size_t i = 0; i < harness_.manifests.size(); ++i) {
    const scenario::Object manifest{harness_.manifests[i]};
    if (const Status applied = cluster_.apply(manifest, i); !applied.ok())
      return fail(Mistake::nonsense,
                  "The program's " + manifest.title() + " is refused: " + applied.message());
    if (manifest.kind() == "CustomResourceDefinition") await_reaction();
  }

  for (const auto& given : harness_.scenario.given) {
    if (const Status applied = apply(given, given_step); !applied.ok())
      return fail(Mistake::bad_scenario, "given: " + given.title() + ": " + applied.message());
    if (given.kind() == "CustomResourceDefinition" || given.kind() == "Namespace") await_reaction();
  }

  for (const auto& [kind, resources] : first_resources_)
    if (cluster_.name_of({json::Members{{"kind", kind}}}).ok())
      return fail(Mistake::bad_scenario, "outside: the cluster also has the kind " + kind +
                                             "; choose another name, such as Outside" + kind);

  // These writes shift all later resource versions.
  for (unsigned i = 0; i < attempt_.variation; ++i) cluster_.touch(cluster_.at("/nodes/n1").name);
}

void Run::start_program() {
  const auto delete_at_outside_work = [this] {
    if (attempt_.deletes_at_outside_work && !deleted_early_)
      harness_.delete_early(Propagation::background);
  };
  Relay::Listener listener;
  listener.decided = std::bind_front(&Run::note_decision, this);
  listener.actor_acted = [this, delete_at_outside_work] {
    recorder_.note_activity();
    if (!actors_.outside_work().empty()) delete_at_outside_work();
  };
  listener.actor_stepped = [this, delete_at_outside_work] {
    if (after_actor_step_) after_actor_step_();
    if (real_actors_.record().calls > 0) delete_at_outside_work();
  };
  listener.failed = [this](const external::Reconcile& request, const Status& error) {
    tell("test", "calls: " + describe(request));
    fail(finding_of(error).mistake, error.message());
  };

  const Duration delay = attempt_.variation % 2 == 1 ? slow_reconcile : 0s;
  relay_.emplace(harness_, cluster_.world(), actors_, real_actors_, delay, listener);
  await_reaction();

  writes_before_steps_ = recorder_.writes().size();
  if (const auto report = relay_->report(); !report.problem_reason.empty())
    fail(Mistake::bad_scenario, report.problem_message);
}

void Run::play_steps() {
  for (const auto& step : attempt_.steps)
    if (!steps_ended()) do_step(step);
  const bool ends_unsettled = !attempt_.steps.empty() && !attempt_.steps.back().settle;
  if (ends_unsettled && !over()) settle();
  finish_wait();

  // The other endings play only a part of the scenario, or a changed one.
  if (attempt_.ending != Ending::deletion) return;
  if (!deleted_early_) check_failing(Errors::are_final);
  if (calls_ == 0 && !attempt_.trial.faults)
    fail(Mistake::bad_scenario,
         "No step creates a " + harness_.primary_kind() + ", so the program is never called");
}

void Run::play_ending() {
  switch (attempt_.ending) {
    case Ending::deletion:
      return DeletionCheck(*this).play();
    case Ending::rest:
      return RestCheck(*this).play();
    case Ending::replacement:
    case Ending::slow_replacement:
      return replace_primaries();
    case Ending::exploration:
      return Exploration(*this).play();
    case Ending::time:
      return TimeCheck(*this).play();
    case Ending::twin:
    case Ending::twin_elsewhere:
      return TwinCheck(*this).play();
    case Ending::change:
      return ChangeCheck(*this).play();
    case Ending::generated:
      return InputCheck(*this).play();
  }
}

void Run::replace_primaries() {
  const bool rests_between = attempt_.ending == Ending::slow_replacement;
  for (const auto& primary : cluster_.primaries()) {
    if (over() || !applied_.contains(key_of(primary.name))) continue;
    const std::string title = id_of(primary.tree).title();
    tell("user", "delete " + title);
    controllers::testing::make_room_for_namesake(cluster_.world(), primary.name, rests_between);

    tell("user", "create " + title + " again as soon as it is gone");
    const Status created = apply({as_written(primary.tree)}, ending_step);
    if (!created.ok()) return;  // the API may refuse to create what it has accepted as an update
  }
  await_reaction();
  take_checkpoint(ending_step);
}

void Run::do_step(const scenario::Step& step) {
  const bool writes = step.verb != Verb::expect && step.verb != Verb::wait;
  if (writes) finish_wait();
  keep_pace();
  if (step.verb == Verb::remove) check_failing(Errors::are_final);
  if (over()) return;

  if (step.verb == Verb::expect) return ExpectationCheck(*this, step).play();
  tell_step(step);
  if (writes) return do_write_step(step);
  waited_ = true;
  wait(step.duration);
}

void Run::do_write_step(const scenario::Step& step) {
  expectation_met_ = false;
  recorder_.note_activity();
  if (const Status written = write(step); !written.ok()) return judge_failed_write(step, written);
  if (!step.settle) return;

  settle();
  // The recovery of an actor takes time, so what depends on that time must not be compared.
  if (attempt_.variation > 2 && real_actors_.any_running()) wait(actor_activity_max);
  if (steps_ended()) return;

  check_failing(Errors::may_pass);
  if (attempt_.generated) InputCheck(*this).check(step.number);
  if (attempt_.ending == Ending::deletion) take_checkpoint(step.number);
}

// If the test has replaced an object, other steps may fail because they need the original one.
void Run::judge_failed_write(const scenario::Step& step, const Status& error) {
  if (attempt_.generated && !outcome_.refused) return;
  outcome_.unmet.insert(step.number);
  if (attempt_.change) {
    if (attempt_.change->step != step.number) return;
    outcome_.refused = true;
  }

  // A run with faults follows one in which the step has worked.
  const bool has_faults = attempt_.trial.faults || attempt_.interrupts_call();
  fail(has_faults ? Mistake::other_result : Mistake::bad_scenario,
       fmt::format("Step {} fails: {}", step.number, error.message()));
  outcome_.finding->step = step.number;
}

Status Run::write(const scenario::Step& step) {
  if (step.verb == Verb::report) {
    const bool runs = actors_.set_report(step.actor, step.report, cluster_.now());
    return runs ? Status() : Status(Code::not_found, "the actor " + step.actor + " does not run");
  }

  const Propagation way = propagation_of(step);
  if (way == Propagation::orphan) orphaned_ = true;
  const api::Part part = step.verb == Verb::status ? api::Part::status : api::Part::main;
  for (const auto& object : step.objects) {
    SHOAL_ASSIGN(const auto name, cluster_.name_of(object));
    if (step.verb == Verb::apply)
      SHOAL_TRY(apply(object, step.number));
    else if (step.verb == Verb::remove)
      SHOAL_TRY(cluster_.remove(name, way));
    else
      SHOAL_TRY(cluster_.patch(name, object.tree, part));
  }
  return {};
}

Status Run::apply(const scenario::Object& object, size_t step) {
  const auto& generated = attempt_.generated;
  const bool replaced = generated && generated->step == step && generated->title == object.title();
  if (replaced && generated->variant.path.empty()) return {};

  // The seed of a reconcile depends on the object's uid, so the uid must be the same in all runs.
  const auto place = fmt::format("{} {} {}", harness_.seed, step, object.title());
  const uint64_t uid_seed = std::hash<std::string>()(place);
  const Status applied =
      cluster_.apply(replaced ? scenario::Object{generated->variant.object} : object, uid_seed);
  if (replaced && !applied.ok()) outcome_.refused = true;
  SHOAL_TRY(applied);

  applied_.insert(key_of(*cluster_.name_of(object)));
  return {};
}

void Run::delete_primaries(Propagation way) {
  std::string remark;
  if (way == Propagation::foreground) remark = " (foreground)";
  if (way == Propagation::orphan) {
    remark = " (orphan)";
    orphaned_ = true;
  }

  for (const auto& primary : cluster_.primaries()) {
    if (!applied_.contains(key_of(primary.name)) || is_terminating(primary.tree)) continue;
    const Status removed = cluster_.remove(primary.name, way);
    if (removed.ok()) tell("user", "delete " + id_of(primary.tree).title() + remark);
  }
  recorder_.note_activity();
}

void Run::take_checkpoint(size_t step) {
  keep_pace();
  State state = recorder_.state();
  const Resources resources = real_actors_.resources();
  state.merge(comparable_state(resources));
  outcome_.checkpoints[step] = {.state = std::move(state), .story_length = outcome_.story.size()};

  // A loss from now to the beginning is a gain from the beginning to now.
  if (!kind_with_loss(resources, first_resources_).empty()) outcome_.added_resources = true;
}

void Run::note_decision(const Call& call) {
  const external::Decision& decision = call.decision;
  const ObjectId id = id_of(json::parse_or_null(call.request.object));
  ++calls_;
  decisions_[id] = {.at = cluster_.now(), .decision = decision};
  recorder_.note_actors(id, decision.actors);
  if (!call.request.refusals.empty()) outcome_.saw_refusals = true;
  const auto* desired = std::get_if<external::Desired>(&decision.outcome);
  if (desired && desired->finalizer) asked_for_finalizer_ = true;

  requeues_.erase(id);
  if (decision.requeue_after_ms > 0) requeues_[id] = requested_delay(decision.requeue_after_ms);
  if (const auto* error = std::get_if<std::string>(&decision.outcome)) {
    requeues_[id] = cluster_.world().queue_bounds().back_off_max;
    const auto line = "fails for " + id.title() + ": " + shortened(*error, message_bytes_max);
    const bool is_repetition = !outcome_.story.empty() && outcome_.story.back().what == line;
    if (!is_repetition) tell("controller", line);
    if (outcome_.notes.empty()) outcome_.notes.push_back("A reconcile " + line);
  }

  if (const auto endless = burst_.check(recorder_, applied_.size()))
    fail(endless->mistake, endless->problem);
  if (harness_.time_left() < 0s)
    fail(Mistake::out_of_time,
         fmt::format("The time is up after {} reconciles of one run", calls_));
}

// An actor that has recovered counts as failed until it reports, which it may never do.
std::vector<controllers::FailingObject> Run::failing_objects() const {
  auto all = relay_->report().failing;
  if (!real_actors_.any_failing())
    std::erase_if(all, [](const auto& failing) { return failing.reason == "ActorFailed"; });
  return all;
}

void Run::check_failing(Errors errors) {
  if (attempt_.generated || attempt_.change) return;  // their checks judge the errors
  for (const auto& failing : failing_objects()) {
    const std::string text = failure_text(failing, harness_.primary_kind());
    if (failing.reason == "InvalidDecision") return fail(Mistake::nonsense, text);
    if (failing.reason == "Forbidden") return fail(Mistake::failing_reconcile, text);

    const bool is_own_error = failing.reason == "ProgramFailed" || failing.reason == "ActorFailed";
    const bool is_expected = is_own_error && expectation_met_;
    if (errors == Errors::are_final && !is_expected) return fail(Mistake::failing_reconcile, text);
  }
}

void Run::wait(Duration duration) {
  cluster_.world().run_for_long(duration);
}

void Run::settle() {
  auto& world = cluster_.world();
  const MonoTime began = cluster_.now();
  MonoTime actors_busy_at = began;
  while (!over()) {
    const MonoTime now = cluster_.now();
    const bool actors_busy = real_actors_.is_busy() && now - began < actor_activity_max;
    if (actors_busy) actors_busy_at = now;

    const MonoTime program_active_at = std::max(actors_busy_at, recorder_.wrote_at());
    const bool cluster_active =
        now - recorder_.active_at() < quiet && now - program_active_at < foreign_activity_max;
    const bool awaits_report = actors_busy_at > began && now - actors_busy_at < quiet;
    if (!cluster_active && !actors_busy && !awaits_report) break;

    world.run_for(1s);
    if (world.is_behind()) recorder_.note_activity();
    if (harness_.time_left() < 0s)
      fail(Mistake::out_of_time, "The time is up in the middle of a run");
  }

  const Duration into_slot = cluster_.now().time_since_epoch() % slot;
  world.run_for((slot - into_slot) % slot);
}

void Run::await_reaction() {
  recorder_.note_activity();
  settle();
}

// Records the time in Outcome::times, after waiting for the corresponding one of Attempt::pace.
void Run::keep_pace() {
  const size_t next = outcome_.times.size();
  const MonoTime now = cluster_.now() - attempt_.variation * variation_shift;
  if (next < attempt_.pace.size() && attempt_.pace[next] > now) wait(attempt_.pace[next] - now);
  outcome_.times.push_back(cluster_.now());
}

// The next write may rely on work that was due during a wait, and that faults have delayed.
void Run::finish_wait() {
  if (!waited_) return;
  waited_ = false;
  if (const Duration delay = fault_delay(); delay > 0s) wait(delay);
}

Duration Run::fault_delay() const {
  auto faults = std::ranges::count(outcome_.story, "fault", &StoryLine::who);
  if (attempt_.trial.faults) ++faults;  // the story does not list lost notifications
  return std::min(fault_delay_max, faults * delay_per_fault);
}

void Run::tell(std::string who, std::string what) {
  outcome_.story.push_back({std::move(who), std::move(what)});
}

void Run::tell_step(const scenario::Step& step) {
  tell("user", fmt::format("{} (step {})", scenario::describe(step), step.number));
}

void Run::fail(Mistake mistake, std::string problem) {
  if (!over()) outcome_.finding = Finding{mistake, std::move(problem), outcome_.story};
  cluster_.world().halt();
}

}  // namespace shoal::tester
