#include "tools/sdk/tester/run.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

using Verb = scenario::Step::Verb;

// Each step ends at a multiple of this time, so that faults rarely change the time of later steps.
constexpr Duration slot = 10s;
constexpr Duration expect_within = 10s;
// Limits the wait while only others are active, such as a pod that keeps restarting.
constexpr Duration foreign_activity_max = 60s;
// Limits the wait for the timers and the retries of real actors.
constexpr Duration actor_activity_max = 15min;
// One fault may delay the program by this time. A frozen view takes the longest.
constexpr Duration delay_per_fault = 10s, delay_max = 15min;
constexpr Duration frozen_turn = 500ms;
// The rounds of a burst. Each primary object adds to both limits.
constexpr size_t rounds_alone_max = 256, rounds_max = 300, rounds_per_object = 10;
// Changes each digit of a date and a time.
constexpr Duration variation_shift = 397 * 24h + 7h + 13min + 20s;

scenario::Object pattern_of(const external::Kind& kind) {
  return {json::Members{{"apiVersion", kind.api_version}, {"kind", kind.kind}}};
}

// Returns by how much the faults so far may have delayed the program's timers. The story does not
// list lost notifications.
Duration fault_delay(const Attempt& attempt, const Story& story) {
  const auto faults = std::ranges::count(story, "fault", &StoryLine::who);
  return std::min(delay_max, (faults + bool(attempt.trial.faults)) * delay_per_fault);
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
  if (harness.fake && harness.scenario.outside->reset.empty() &&
      harness.fake->proxy().has_connections())
    harness.actor_session.reset();
  harness.cut_short |= outcome.finding && outcome.finding->mistake == Mistake::out_of_time;
  return outcome;
}

Run::Run(Harness& harness, const Attempt& attempt)
    : harness_(harness),
      attempt_(attempt),
      cluster_(attempt.trial.seed, pattern_of(harness.description.primary)),
      recorder_(cluster_, harness.scenario,
                "system:serviceaccount:" + harness.spec.serviceAccount.namespace_ + ":" +
                    harness.spec.serviceAccount.name,
                outcome_.story),
      actors_(harness.scenario, outcome_.story),
      real_actors_(harness, cluster_.world(), outcome_.story, attempt.call_fault, attempt.variation,
                   std::bind_front(&Run::fail, this)) {
  if (harness.review_session) cluster_.set_reviewer(std::bind_front(&Harness::review, &harness));
  auto& world = cluster_.world();
  world.clock().advance(attempt.variation * variation_shift);
  if (attempt.trial.faults)
    world.set_faults(with_short_freezes(world, attempt.trial.faults(world)));
  harness.delete_early = [this](objects::Propagation way) {
    deleted_early_ = true;
    delete_primaries(way);
  };
}

Outcome Run::play() && {
  first_resources_ = real_actors_.resources();
  if (attempt_.generated) tell("test", "changes the scenario: " + attempt_.generated->text());
  if (const Status installed = install(); !installed.ok())
    fail(Mistake::bad_scenario, installed.message());
  start_program();
  for (const auto& step : attempt_.steps)
    if (!over() && !deleted_early_) do_step(step);
  if (!over() && !attempt_.steps.empty() && !attempt_.steps.back().settle) settle();
  finish_wait();
  if (attempt_.ending == Ending::deletion && !deleted_early_) check_failing(true);
  if (calls_ == 0 && attempt_.ending == Ending::deletion && !attempt_.trial.faults)
    fail(Mistake::bad_scenario, "No step creates a " + harness_.description.primary.kind +
                                    ", so the program is never called");
  outcome_.follows_time = recorder_.timer_has_written();
  if (!over()) play_ending();
  outcome_.outside = real_actors_.finish();
  for (const auto& type : actors_.played_types())
    harness_.notes.insert("The code of the actor " + type +
                          " was not tested. It runs if the scenario has the section `outside`, and "
                          "no rule for it under `actors`");
  relay_.reset();
  outcome_.proposals = recorder_.proposals();
  outcome_.notifications = cluster_.world().notifications();
  return std::move(outcome_);
}

void Run::play_ending() {
  switch (attempt_.ending) {
    case Ending::deletion:
      return check_deletion();
    case Ending::rest:
      return RestCheck(*this).play();
    case Ending::replacement:
      return replace_primaries(false);
    case Ending::slow_replacement:
      return replace_primaries(true);
    case Ending::exploration:
      return explore();
    case Ending::time:
      return TimeCheck(*this).let_months_pass();
    case Ending::twin:
    case Ending::twin_elsewhere:
      return TwinCheck(*this).play();
    case Ending::change:
      return ChangeCheck(*this).play();
    case Ending::generated:
      InputCheck(*this).check(last_state);
      delete_primaries(objects::Propagation::background);
      settle();
      return InputCheck(*this).check(last_state);
  }
}

Status Run::install() {
  std::vector<scenario::Object> all;
  for (const auto& manifest : harness_.manifests) all.push_back({manifest});
  all.insert(all.end(), harness_.scenario.given.begin(), harness_.scenario.given.end());
  for (size_t i = 0; i < all.size(); ++i) {
    const bool given = i >= harness_.manifests.size();
    const Status status = given ? apply(all[i], 0) : cluster_.apply(all[i], i);
    if (!status.ok() && !given)
      fail(Mistake::nonsense,
           "The program's " + all[i].title() + " is refused: " + status.message());
    if (!status.ok()) return {status.code(), "given: " + all[i].title() + ": " + status.message()};
    const bool defines = all[i].kind() == "CustomResourceDefinition";
    if (defines || (given && all[i].kind() == "Namespace")) {
      recorder_.note_activity();
      settle();
    }
  }
  for (const auto& [kind, resources] : first_resources_)
    if (cluster_.name_of({json::Members{{"kind", kind}}}).ok())
      return {Code::invalid, "outside: the cluster also has the kind " + kind +
                                 "; choose another name, such as Outside" + kind};
  for (unsigned i = 0; i < attempt_.variation; ++i)
    cluster_.touch(stored_at(cluster_.view(), "/nodes/n1").name);
  return {};
}

void Run::start_program() {
  Relay::Listener listener;
  listener.decided = std::bind_front(&Run::decided, this);
  listener.actor_acted = [this] {
    recorder_.note_activity();
    if (attempt_.deletes_at_outside_work && !deleted_early_ && !actors_.outside_work().empty())
      harness_.delete_early(objects::Propagation::background);
  };
  listener.actor_stepped = [this] {
    if (after_actor_step_) after_actor_step_();
    if (attempt_.deletes_at_outside_work && !deleted_early_ && real_actors_.calls() > 0)
      harness_.delete_early(objects::Propagation::background);
  };
  listener.failed = [this](const external::Reconcile& request, const Status& error) {
    tell("test", "calls: " + describe(request));
    fail(finding_of(error).mistake, error.message());
  };
  relay_.emplace(harness_, cluster_.world(), actors_, real_actors_, attempt_.variation % 2 * 1s,
                 listener);
  recorder_.note_activity();
  settle();
  writes_before_steps_ = recorder_.writes().size();
  if (const auto report = relay_->report(); !report.problem_reason.empty())
    fail(Mistake::bad_scenario, report.problem_message);
}

void Run::decided(const Call& call) {
  ++calls_;
  outcome_.saw_refusals |= !call.request.refusals.empty();
  const ObjectId id = id_of(json::parse_or_null(call.request.object));
  decisions_[id] = {cluster_.now(), call.decision};
  requeues_.erase(id);
  if (const uint64_t ms = call.decision.requeue_after_ms)
    requeues_[id] = std::min<uint64_t>(ms, 1ull << 40) * 1ms;
  if (const auto* error = std::get_if<std::string>(&call.decision.outcome)) {
    requeues_[id] = cluster_.world().queue_bounds().back_off_max;
    const std::string line = "fails for " + id.title() + ": " + shortened(*error, 200);
    if (outcome_.story.empty() || outcome_.story.back().what != line) tell("controller", line);
    if (outcome_.notes.empty()) outcome_.notes.push_back("A reconcile " + line);
  }
  if (const auto* desired = std::get_if<external::Desired>(&call.decision.outcome))
    asked_for_finalizer_ |= desired->finalizer;
  recorder_.note_actors(id, call.decision.actors);
  check_burst();
  if (harness_.time_left() < 0s)
    fail(Mistake::out_of_time,
         fmt::format("The time is up after {} reconciles of one run", calls_));
}

void Run::check_burst() {
  const auto& writes = recorder_.writes();
  if (writes.size() == burst_.writes) return;
  if (recorder_.wrote_at() - burst_.last >= quiet) burst_ = {.first_write = burst_.writes};
  const bool alone = burst_.foreign_commits == recorder_.foreign_commits();
  burst_ = {burst_.rounds + 1, alone ? burst_.rounds_alone + 1 : 0, burst_.first_write,
            writes.size(),     recorder_.foreign_commits(),         recorder_.wrote_at()};
  const size_t allowance = rounds_per_object * applied_.size();
  if (burst_.rounds_alone < rounds_alone_max + allowance && burst_.rounds < rounds_max + allowance)
    return;
  std::set<std::string> created;
  for (size_t i = burst_.first_write; i < writes.size(); ++i)
    if (writes[i].creates) created.insert(writes[i].key);
  const Write& last = writes.back();
  if (created.size() > burst_.rounds / 2)
    return fail(Mistake::random_name, "Each reconcile creates an object under a new name");
  fail(Mistake::never_settles,
       fmt::format("{}{} is still being written after {} reconciles in a row",
                   last.fields.empty() ? "" : last.fields.front() + " of ", last.object.title(),
                   burst_.rounds));
}

void Run::do_step(const scenario::Step& step) {
  if (step.verb != Verb::expect && step.verb != Verb::wait) finish_wait();
  keep_pace();
  if (step.verb == Verb::remove) check_failing(true);
  if (over()) return;
  if (step.verb == Verb::expect) return expect(step);
  tell("user", fmt::format("{} (step {})", scenario::describe(step), step.number));
  waited_ = step.verb == Verb::wait;
  if (waited_) return wait(step.duration);
  expectation_met_ = false;
  recorder_.note_activity();
  if (const Status written = write(step); !written.ok()) {
    if (attempt_.generated && !outcome_.refused) return;  // the step needs the original object
    outcome_.unmet.insert(step.number);
    if (attempt_.change && attempt_.change->step != step.number) return;
    outcome_.refused |= attempt_.change.has_value();
    // With faults, the step has worked before.
    fail(attempt_.trial.faults || attempt_.call_fault.call > 0 ? Mistake::other_result
                                                               : Mistake::bad_scenario,
         fmt::format("Step {} fails: {}", step.number, written.message()));
    outcome_.finding->step = step.number;
  }
  if (!step.settle) return;
  settle();
  // The recovery of an actor takes time, so what depends on that time must not be compared.
  if (attempt_.variation > 2 && real_actors_.any_running()) wait(actor_activity_max);
  if (over() || deleted_early_) return;
  check_failing(false);
  if (attempt_.generated) InputCheck(*this).check(step.number);
  if (attempt_.ending == Ending::deletion) keep_state(step.number);
}

void Run::keep_pace() {
  const size_t next = outcome_.times.size();
  const MonoTime now = cluster_.now() - attempt_.variation * variation_shift;
  if (next < attempt_.pace.size() && attempt_.pace[next] > now) wait(attempt_.pace[next] - now);
  outcome_.times.push_back(cluster_.now());
}

// The next write may rely on work that was due during the wait.
void Run::finish_wait() {
  const Duration delay = fault_delay(attempt_, outcome_.story);
  if (std::exchange(waited_, false) && delay > 0s) wait(delay);
}

void Run::keep_state(size_t step) {
  keep_pace();
  outcome_.states[step] = recorder_.state();
  const Resources resources = real_actors_.resources();
  outcome_.changed_resources |= !kind_with_loss(resources, first_resources_).empty();
  outcome_.states[step].merge(comparable_state(resources));
  outcome_.story_lengths[step] = outcome_.story.size();
}

// The seed of a reconcile depends on the object's uid, which is therefore the same in all runs.
Status Run::apply(const scenario::Object& object, size_t step) {
  const auto place = fmt::format("{} {} {}", harness_.seed, step, object.title());
  const auto& generated = attempt_.generated;
  const bool replaced = generated && generated->step == step && generated->title == object.title();
  if (replaced && generated->variant.path.empty()) return {};
  const Status applied =
      cluster_.apply(replaced ? scenario::Object{generated->variant.object} : object,
                     std::hash<std::string>()(place));
  outcome_.refused |= replaced && !applied.ok();
  SHOAL_TRY(applied);
  applied_.insert(key_of(*cluster_.name_of(object)));
  return {};
}

Status Run::write(const scenario::Step& step) {
  if (step.verb == Verb::report && !actors_.set_report(step.actor, step.report, cluster_.now()))
    return {Code::not_found, "the actor " + step.actor + " does not run"};
  using objects::Propagation;
  const Propagation way = step.cascade == "orphan"       ? Propagation::orphan
                          : step.cascade == "foreground" ? Propagation::foreground
                                                         : Propagation::background;
  orphaned_ |= way == Propagation::orphan;
  for (const auto& object : step.objects) {
    SHOAL_ASSIGN(const auto name, cluster_.name_of(object));
    SHOAL_TRY(step.verb == Verb::apply ? apply(object, step.number)
              : step.verb == Verb::remove
                  ? cluster_.remove(name, way)
                  : cluster_.patch(name, object.tree, step.verb == Verb::status));
  }
  return {};
}

void Run::expect(const scenario::Step& step) {
  const Duration within = step.duration > 0s ? step.duration : expect_within;
  const MonoTime began = cluster_.now();
  std::string why;
  while (!over() && !deleted_early_) {
    why.clear();
    for (const auto& pattern : step.objects) {
      const bool outside = first_resources_.contains(pattern.kind());
      auto found = outside ? real_actors_.resources()[pattern.kind()] : cluster_.list(pattern);
      for (size_t i = 0; outside && i < found->size(); ++i) (*found)[i].set("kind", pattern.kind());
      if (!found.ok())
        return fail(Mistake::bad_scenario,
                    fmt::format("Step {}: {}", step.number, found.status().message()));
      if (why.empty()) why = scenario::unmet(step, pattern, *found);
    }
    expectation_met_ = why.empty();
    const MonoTime end = began + within + fault_delay(attempt_, outcome_.story);
    if (why.empty() || cluster_.now() >= end) break;
    wait(std::min<Duration>(std::max<Duration>(within / 100, 1s), end - cluster_.now()));
  }
  if (why.empty() || over() || deleted_early_) return;
  outcome_.unmet.insert(step.number);
  if (attempt_.variation > 0) return;
  // These are the likely causes.
  check_failing(true);
  TimeCheck(*this).check_timers();
  if (step.count && *step.count == 0) {
    wait_for_finalizers();
    check_finalizers();
    if (cluster_.primaries().empty()) check_leftovers();
  }
  if (over()) return;
  tell("user", fmt::format("{} (step {})", scenario::describe(step), step.number));
  if (const auto actor = actors_.without_rule(); !actor.empty())
    why += ".\nNo rule under `actors` applies to " + actor + ", so it never reports";
  fail(Mistake::unmet_expectation, fmt::format("Step {}: {}", step.number, why));
  outcome_.finding->step = step.number;
}

// A later step may remove the cause of an error. A scenario may also expect the effect of one.
void Run::check_failing(bool final) {
  if (attempt_.generated || attempt_.change) return;
  for (const auto& failing : relay_->report().failing) {
    const std::string text = failure_text(failing, harness_.description.primary.kind);
    if (failing.reason == "InvalidDecision") return fail(Mistake::nonsense, text);
    // An actor that has recovered counts as failed until it reports, which it may never do.
    if (failing.reason == "ActorFailed" && !real_actors_.any_failing()) continue;
    const bool expected =
        expectation_met_ && (failing.reason == "ProgramFailed" || failing.reason == "ActorFailed");
    if (failing.reason == "Forbidden" || (final && !expected))
      return fail(Mistake::failing_reconcile, text);
  }
}

void Run::settle() {
  auto& world = cluster_.world();
  const MonoTime began = cluster_.now();
  MonoTime actors_busy_at = began;
  while (!over()) {
    const MonoTime now = cluster_.now();
    const bool actors_busy = real_actors_.is_busy() && now - began < actor_activity_max;
    if (actors_busy) actors_busy_at = now;
    const bool active = now - recorder_.active_at() < quiet &&
                        now - std::max(actors_busy_at, recorder_.wrote_at()) < foreign_activity_max;
    const bool awaits_report = actors_busy_at > began && now - actors_busy_at < quiet;
    if (!active && !actors_busy && !awaits_report) break;
    world.run_for(1s);
    if (world.is_behind()) recorder_.note_activity();
    if (harness_.time_left() < 0s)
      fail(Mistake::out_of_time, "The time is up in the middle of a run");
  }
  world.run_for((slot - cluster_.now().time_since_epoch() % slot) % slot);
}

void Run::wait(Duration duration) {
  cluster_.world().run_for_long(duration);
}

void Run::fail(Mistake mistake, std::string problem) {
  if (!over()) outcome_.finding = Finding{mistake, std::move(problem), outcome_.story};
  cluster_.world().halt();
}

void Run::tell(std::string who, std::string what) {
  outcome_.story.push_back({std::move(who), std::move(what)});
}

}  // namespace shoal::tester
