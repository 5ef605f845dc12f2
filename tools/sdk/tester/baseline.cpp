// A difference from the run without faults is a finding only if neither chance nor lateness
// explains it.

#include "tools/sdk/tester/baseline.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/sdk/tester/changes.hpp"

namespace shoal::tester {
namespace {

constexpr size_t twin_fields_max = 60;
// The number of runs that look for noise.
constexpr unsigned noise_variations = 4;

std::optional<Finding> judge_generated(const Generated& generated, std::optional<Finding> finding) {
  // The problem of an unhandled input already names the generated object.
  if (!finding || finding->mistake == Mistake::unhandled_input) return finding;

  // A generated number may be a period that is too short for the cluster to come to rest.
  const bool is_endless =
      finding->mistake == Mistake::never_settles || finding->mistake == Mistake::random_name;
  if (is_endless && generated.variant.value.is_integer()) return std::nullopt;

  finding->problem = "With " + generated.text() + ": " + finding->problem;
  return finding;
}

// The keys of a Secret's data may be random, so they count as one field where they differ.
FieldOfKind noisy_field(const Difference& difference) {
  const bool one_side_lacks_it = !difference.left || !difference.right;
  const bool is_key = difference.field.starts_with("data.") && one_side_lacks_it;
  return {difference.object.kind, is_key ? "data" : difference.field};
}

// The left side of the difference is the expected one.
std::string deviation_text(const Difference& difference) {
  const std::string title = difference.object.title();
  if (difference.field.empty())
    return title + (difference.left ? " is missing" : " exists, but should not");
  return fmt::format("{} of {} is {} instead of {}", difference.field, title,
                     shortened(difference.right.value_or("not set")),
                     shortened(difference.left.value_or("not set")));
}

// Single notifications have no lines in a story, so a story without any fault gets a summary.
void mention_notifications(const Attempt& attempt, Story& story) {
  const bool disturbs_notifications = attempt.trial.what.find("notification") != std::string::npos;
  if (disturbs_notifications && std::ranges::count(story, "fault", &StoryLine::who) == 0)
    story.insert(story.begin(), {"fault", "notifications are lost or repeated"});
}

}  // namespace

Baseline::Baseline(Harness& harness, Steps steps, Ending ending, std::vector<MonoTime> pace)
    : harness_(harness),
      attempt_{.steps = std::move(steps),
               .trial = {.what = "no faults", .seed = harness.seed},
               .ending = ending,
               .pace = std::move(pace)},
      outcome_(play(harness, attempt_)) {}

// The process of the actors may remember an earlier run, such as a login, which the fake has
// forgotten. So only a fresh process can confirm a finding, or that a call does not occur.
Baseline::Judged Baseline::judge(const Attempt& attempt) {
  const bool reuses_process = harness_.actor_session && harness_.reuses_actor_session;
  const Judged judged = judge_once(attempt);
  const bool missed_call = attempt.interrupts_call() && !judged.took_place;
  const bool needs_confirmation = judged.finding || missed_call;
  if (!reuses_process || !needs_confirmation) return judged;

  harness_.reuses_actor_session = false;
  return judge_once(attempt);
}

Baseline::Judged Baseline::judge_once(const Attempt& attempt) {
  if (attempt.ending == Ending::change) return judge_change(attempt);

  const Outcome outcome = play(harness_, attempt);
  if (outcome.refused) return {.took_place = false};
  const bool took_place = !attempt.interrupts_call() || outcome.outside.fault_happened;
  if (harness_.cut_short) return {.took_place = took_place};
  return {.finding = judge_outcome(attempt, outcome), .took_place = took_place};
}

Baseline::Judged Baseline::judge_change(const Attempt& attempt) {
  const bool changes_name = attempt.change->to.path == name_path;
  ChangeVerdict verdict =
      changes_name ? judge_name(harness_, attempt) : judge_update(harness_, attempt);
  if (verdict.twins) {
    const Judged twins = judge_once(*verdict.twins);
    if (is_mistake(twins.finding, Mistake::interference)) verdict.finding = twins.finding;
  }

  if (verdict.finding) abbreviate_names(*verdict.finding);
  return {.finding = verdict.finding, .took_place = verdict.took_place};
}

std::optional<Finding> Baseline::judge_outcome(const Attempt& attempt, const Outcome& outcome) {
  if (attempt.generated) return judge_generated(*attempt.generated, outcome.finding);
  if (!outcome.twin.conflicts.empty()) return judge_twin(attempt, outcome.twin);
  // Objects with one name may rightly compete for a target in a third namespace.
  const bool is_endless = is_mistake(outcome.finding, Mistake::never_settles);
  if (is_endless && attempt.ending == Ending::twin_elsewhere) return std::nullopt;

  const auto finding = judge_result(attempt, outcome);
  const bool was_late = attempt.ending == Ending::deletion && outcome.times != outcome_.times;
  const bool program_has_failed = !harness_.session;
  if (!finding || !was_late || program_has_failed) return finding;

  // Faults have made the steps late, so more of the program's timers may have fired. Only a run
  // that is equally late shows what the faults themselves have done.
  Baseline late(harness_, attempt.steps, Ending::deletion, outcome.times);
  if (!late.outcome_.finding) return late.judge_result(attempt, outcome);

  // Lateness alone breaks the scenario, so neither a difference nor a failed step proves anything.
  const bool is_about_no_step = outcome.finding && outcome.finding->step == 0;
  return is_about_no_step ? outcome.finding : std::nullopt;
}

// A conflict is the user's fault if another value in one field of the twin avoids it.
std::optional<Finding> Baseline::judge_twin(Attempt attempt, TwinOutcome twin) {
  for (size_t field = 0; field < std::min(twin.fields, twin_fields_max); ++field) {
    attempt.twin_field = field;
    const TwinOutcome other = play(harness_, attempt).twin;
    if (!other.works) continue;

    std::erase_if(twin.conflicts, [&](const auto& conflict) {
      const auto& [subject, finding] = conflict;
      return !other.conflicts.contains(subject);
    });
    if (twin.conflicts.empty()) return std::nullopt;
  }
  return twin.conflicts.begin()->second;
}

std::optional<Finding> Baseline::judge_result(const Attempt& attempt, const Outcome& outcome) {
  if (auto duplicate = find_duplicate(outcome)) return duplicate;

  // The user has not chosen the values of an exploration, but no input excuses a crash.
  if (outcome.finding && attempt.ending == Ending::exploration && harness_.session)
    return std::nullopt;
  if (!outcome.finding && attempt.ending == Ending::replacement) {
    Baseline slow(harness_, attempt.steps, Ending::slow_replacement);
    return slow.outcome_.finding ? slow.outcome_.finding : slow.compare(outcome);
  }

  std::optional<Finding> finding = outcome.finding ? outcome.finding : compare(outcome);
  if (!finding) return std::nullopt;
  if (finding->step > 0) {
    if (noise().steps.contains(finding->step)) return std::nullopt;
    finding->mistake = Mistake::other_result;
    finding->problem += ". Without the fault, the step succeeds";
  }
  mention_notifications(attempt, finding->story);
  return finding;
}

// Compares the checkpoints that both runs have, in the order of the steps.
std::vector<Baseline::Deviation> Baseline::deviations(const Outcome& outcome) const {
  std::vector<Deviation> found;
  for (const auto& [step, checkpoint] : outcome.checkpoints) {
    if (!outcome_.checkpoints.contains(step)) continue;
    const State& wanted = outcome_.checkpoints.at(step).state;
    for (auto& difference : differences(wanted, checkpoint.state, harness_.scenario))
      found.push_back({step, std::move(difference)});
  }
  return found;
}

// Looks for a kind of which the fake has more resources than without faults.
std::optional<Finding> Baseline::find_duplicate(const Outcome& outcome) {
  if (!harness_.fake) return std::nullopt;
  for (const auto& [step, difference] : deviations(outcome)) {
    if (difference.field != count_field) continue;
    const size_t wanted = std::stoul(*difference.left);
    const size_t found = std::stoul(*difference.right);
    if (found < wanted || is_noise(difference, outcome)) continue;

    return Finding{
        wanted == 0 ? Mistake::outside_leak : Mistake::created_twice,
        fmt::format(
            "After step {}, the outside system has {} of the kind {}. Without faults, it has {}",
            step, found, difference.object.kind, wanted),
        outcome.story_until(step)};
  }
  return std::nullopt;
}

std::optional<Finding> Baseline::compare(const Outcome& outcome) {
  if (outcome_.follows_time) return std::nullopt;
  for (const auto& [step, difference] : deviations(outcome)) {
    // A status may report refused writes.
    if (outcome.saw_refusals && difference.field.starts_with("status.")) continue;
    if (is_noise(difference, outcome)) continue;

    const std::string what = deviation_text(difference);
    const std::string problem =
        step == ending_step
            ? "Compared with a later replacement, " + what
            : fmt::format("Compared with a run without faults, {} after step {}", what, step);
    return Finding{Mistake::other_result, problem, outcome.story_until(step)};
  }
  return std::nullopt;
}

bool Baseline::is_noise(const Difference& difference, const Outcome& outcome) {
  return differs_only_in_id(difference, outcome) ||
         noise().fields.contains(noisy_field(difference));
}

// The fake may have numbered its resources in another order.
bool Baseline::differs_only_in_id(const Difference& difference, const Outcome& outcome) const {
  if (!difference.left || difference.field == count_field) return false;
  for (const auto& id : outcome_.outside.ids) {
    const size_t at = difference.left->rfind(id);
    if (at == id.npos) continue;
    for (const auto& other_id : outcome.outside.ids) {
      std::string with_other_id = *difference.left;
      with_other_id.replace(at, id.size(), other_id);
      if (with_other_id == difference.right) return true;
    }
  }
  return false;
}

const Baseline::Noise& Baseline::noise() {
  if (noise_) return *noise_;
  noise_.emplace();
  for (unsigned variation = 1; variation <= noise_variations; ++variation) {
    Attempt varied = attempt_;
    varied.variation = variation;
    varied.trial.seed += variation;
    harness_.actor_session.reset();  // a fresh process shows what differs between processes
    const Outcome outcome = play(harness_, varied);

    noise_->steps.insert(outcome.unmet.begin(), outcome.unmet.end());
    for (const auto& [step, difference] : deviations(outcome))
      noise_->fields.insert(noisy_field(difference));
  }
  return *noise_;
}

}  // namespace shoal::tester
