#include "tools/sdk/tester/property.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

namespace testing = controllers::testing;
using Attempts = std::vector<Attempt>;

constexpr uint64_t writes_max = 20;  // of the program, around which faults are injected
constexpr uint64_t deletion_places_max = 6, notifications_max = 6, random_trials = 3;
constexpr size_t prefixes_max = 4, twin_fields_max = 60;
constexpr unsigned variations = 4;

testing::Reach reach_of(const Baseline& baseline, uint64_t places = writes_max) {
  const Outcome& calm = baseline.outcome();
  testing::Reach reach{{},
                       testing::spread(calm.notifications, notifications_max),
                       baseline.harness().seed,
                       random_trials};
  for (const uint64_t k : testing::spread(calm.proposals.size(), places))
    reach.writes.push_back(calm.proposals[k - 1]);
  return reach;
}

template <auto... trials_of>
Attempts with_faults(const Baseline& baseline) {
  Attempts attempts;
  for (const auto& trials : {trials_of(reach_of(baseline))...})
    for (const auto& trial : trials) attempts.push_back({baseline.attempt().steps, trial});
  return attempts;
}

// Returns the prefixes of the scenario that end with a write, without expectations.
Attempts after_writes(const Baseline& baseline, Ending ending) {
  using enum scenario::Step::Verb;
  Attempts attempts;
  Steps steps;
  for (const auto& step : baseline.attempt().steps) {
    if (step.verb == expect) continue;
    steps.push_back(step);
    if (step.settle && step.verb != remove && step.verb != wait)
      attempts.push_back({steps, baseline.attempt().trial, ending});
  }
  if (attempts.empty()) attempts.push_back({steps, baseline.attempt().trial, ending});
  if (attempts.size() <= prefixes_max) return attempts;
  Attempts some;
  for (size_t i = 0; i < prefixes_max; ++i)
    some.push_back(attempts[i * (attempts.size() - 1) / (prefixes_max - 1)]);
  return some;
}

Attempts with_early_deletions(const Baseline& baseline) {
  Attempts attempts;
  Harness& harness = baseline.harness();
  if (!harness.description.actor_types.empty()) {
    attempts.push_back(baseline.attempt());
    attempts.back().deletes_at_outside_work = true;
  }
  const auto delete_primaries = [&harness](testing::World&, objects::Propagation way) {
    harness.delete_early(way);
  };
  for (const auto& trial :
       testing::early_deletions(reach_of(baseline, deletion_places_max), delete_primaries))
    attempts.push_back({baseline.attempt().steps, trial});
  return attempts;
}

// Returns the longest prefix that deletes no primary object.
Attempts explorations(const Baseline& baseline) {
  Attempts all = after_writes(baseline, Ending::exploration);
  const std::string& kind = baseline.harness().description.primary.kind;
  const auto deletes_primary = [&](const scenario::Step& step) {
    return step.verb == scenario::Step::Verb::remove && step.objects.front().kind() == kind;
  };
  while (all.size() > 1 && std::ranges::any_of(all.back().steps, deletes_primary)) all.pop_back();
  return {all.back()};
}

Attempts with_call_faults(const Baseline& baseline) {
  Attempts attempts;
  for (CallFault fault :
       {CallFault{.after = true, .kills = true}, CallFault{.kills = true}, CallFault{.after = true},
        CallFault{}, CallFault{.after = true, .kills = true, .deletes = true}})
    for (const size_t call : baseline.outcome().outside.distinct_calls) {
      fault.call = call;
      attempts.emplace_back(baseline.attempt()).call_fault = fault;
    }
  return attempts;
}

Attempts with_twins(const Baseline& baseline) {
  Attempts attempts = after_writes(baseline, Ending::twin);
  if (baseline.harness().fake) {
    attempts.push_back(explorations(baseline).back());
    attempts.back().ending = Ending::twin_elsewhere;
  }
  return attempts;
}

Attempts with_other_inputs(const Baseline& baseline) {
  return with_generated_objects(baseline.harness(),
                                after_writes(baseline, Ending::generated).back());
}

std::optional<Finding> judge_generated(const Generated& generated, std::optional<Finding> finding) {
  if (!finding || finding->mistake == Mistake::unhandled_input) return finding;
  // The number may be a period that is too short for the cluster to come to rest.
  const bool is_endless =
      finding->mistake == Mistake::never_settles || finding->mistake == Mistake::random_name;
  if (is_endless && generated.variant.value.is_integer()) return std::nullopt;
  finding->problem = "With " + generated.text() + ": " + finding->problem;
  return finding;
}

// The keys of a Secret's data may be random, so they count as one field where they differ.
std::pair<std::string, std::string> noise_key(const Difference& change) {
  const bool is_key = change.field.starts_with("data.") && !(change.left && change.right);
  return {change.object.kind, is_key ? "data" : change.field};
}

std::string value_text(const std::optional<std::string>& value) {
  return value ? shortened(*value) : "not set";
}

}  // namespace

std::span<const Property> properties() {
  static const Property all[] = {
      {"scenario", "its expectations hold, and a deletion leaves nothing behind",
       [](const Baseline&) { return Attempts(); }},
      {"conversions", "a conversion to another version and back loses nothing",
       [](const Baseline&) { return Attempts(); }},
      {"state", "the same call gets the same answer, also from a fresh process", explorations},
      {"rest", "nothing is written while nothing changes",
       [](const Baseline& baseline) { return after_writes(baseline, Ending::rest); }},
      {"outside-calls", "a kill and a broken connection before and after each call of an actor",
       with_call_faults},
      {"side-by-side", "two objects do not get in each other's way", with_twins},
      {"time", "work that becomes due has a timer",
       [](const Baseline& baseline) { return after_writes(baseline, Ending::time); }},
      {"early-deletion", "objects are deleted in the middle of the work", with_early_deletions},
      {"crashes", "a crash before and after each write", with_faults<testing::crashes>},
      {"conflicts", "writes are refused",
       with_faults<testing::single_conflicts, testing::frequent_conflicts>},
      {"stale-views", "a restart with an outdated view", with_faults<testing::old_views>},
      {"notifications", "notifications are lost, repeated and reordered",
       with_faults<testing::lost_notifications, testing::repeated_notifications>},
      {"lost-outcomes", "the outcomes of writes are lost", with_faults<testing::lost_outcomes>},
      {"replacement", "objects are replaced by others with the same name",
       [](const Baseline& baseline) { return after_writes(baseline, Ending::replacement); }},
      {"inputs", "objects with missing and empty fields", with_other_inputs},
      {"changes", "each field of a living object is changed",
       [](const Baseline& baseline) {
         return with_changes(baseline.harness(), baseline.attempt());
       }},
      {"names", "names with dots, with a leading digit, and of the greatest length",
       [](const Baseline& baseline) { return with_names(baseline.harness(), baseline.attempt()); }},
  };
  return all;
}

Baseline::Baseline(Harness& harness, Steps steps, Ending ending, std::vector<MonoTime> pace)
    : harness_(harness),
      attempt_{.steps = std::move(steps),
               .trial = {"no faults", harness.seed},
               .ending = ending,
               .pace = std::move(pace)},
      outcome_(play(harness, attempt_)) {}

// The process of the actors may remember an earlier run, such as a login, which the fake has
// forgotten. So only a fresh one can confirm a finding.
std::optional<Finding> Baseline::judge(const Attempt& attempt) {
  const bool reuses = harness_.actor_session && harness_.reuses_actor_session;
  auto finding = judge_once(attempt);
  if (!reuses || (!finding && (took_place_ || attempt.call_fault.call == 0))) return finding;
  harness_.reuses_actor_session = false;
  return judge_once(attempt);
}

std::optional<Finding> Baseline::judge_once(const Attempt& attempt) {
  if (attempt.ending == Ending::change) {
    ChangeVerdict verdict = judge_change(harness_, attempt);
    if (auto twins = verdict.twins ? judge_once(*verdict.twins) : std::nullopt;
        twins && twins->mistake == Mistake::interference)
      verdict.finding = std::move(twins);
    took_place_ = verdict.took_place;
    if (verdict.finding) abbreviate_names(*verdict.finding);
    return verdict.finding;
  }
  const Outcome outcome = play(harness_, attempt);
  std::optional<Finding> finding = outcome.finding;
  took_place_ =
      !outcome.refused && (attempt.call_fault.call == 0 || outcome.outside.fault_happened);
  if (outcome.refused || harness_.cut_short) return std::nullopt;
  if (attempt.generated) return judge_generated(*attempt.generated, finding);
  if (!outcome.twin.conflicts.empty()) return judge_twin(attempt, outcome);
  // Objects with one name may rightly compete for a target in a third namespace.
  if (finding && attempt.ending == Ending::twin_elsewhere &&
      finding->mistake == Mistake::never_settles)
    return std::nullopt;
  finding = judge_result(attempt, outcome);
  if (!finding || attempt.ending != Ending::deletion || outcome.times == outcome_.times ||
      !harness_.session)
    return finding;
  // Faults have made the steps late, so more of the program's timers may have fired. Only a run
  // that is equally late shows what the faults themselves have done.
  Baseline late(harness_, attempt.steps, Ending::deletion, outcome.times);
  if (!late.outcome_.finding) return late.judge_result(attempt, outcome);
  return outcome.finding && outcome.finding->step == 0 ? outcome.finding : std::nullopt;
}

std::optional<Finding> Baseline::judge_result(const Attempt& attempt, const Outcome& outcome) {
  std::optional<Finding> finding = outcome.finding;
  if (auto duplicate = find_duplicate(outcome)) return duplicate;
  // The user has not chosen the values of an exploration, but no input excuses a crash.
  if (finding && attempt.ending == Ending::exploration && harness_.session) return std::nullopt;
  if (!finding && attempt.ending == Ending::replacement) {
    Baseline slow(harness_, attempt.steps, Ending::slow_replacement);
    return slow.outcome_.finding ? slow.outcome_.finding : slow.compare(outcome);
  }
  if (!finding) finding = compare(outcome);
  if (finding && finding->step > 0) {
    if (noise().steps.contains(finding->step)) return std::nullopt;
    finding->mistake = Mistake::other_result;
    finding->problem += ". Without the fault, the step succeeds";
  }
  const auto is_fault = [](const StoryLine& line) { return line.who == "fault"; };
  if (finding && attempt.trial.what.find("notification") != std::string::npos &&
      std::ranges::none_of(finding->story, is_fault))
    finding->story.insert(finding->story.begin(), {"fault", "notifications are lost or repeated"});
  return finding;
}

// A conflict is the user's fault if another value in one field of the copy avoids it.
std::optional<Finding> Baseline::judge_twin(Attempt attempt, Outcome outcome) {
  auto& conflicts = outcome.twin.conflicts;
  for (size_t i = 0; i < std::min(outcome.twin.fields, twin_fields_max); ++i) {
    attempt.twin_field = i;
    const TwinOutcome other = play(harness_, attempt).twin;
    std::erase_if(conflicts,
                  [&](auto& one) { return other.works && !other.conflicts.contains(one.first); });
    if (conflicts.empty()) return std::nullopt;
  }
  return conflicts.begin()->second;
}

std::optional<Finding> Baseline::find_duplicate(const Outcome& outcome) {
  if (!harness_.fake) return std::nullopt;
  for (const auto& [step, state] : outcome.states) {
    if (!outcome_.states.contains(step)) continue;
    for (const auto& change : differences(outcome_.states[step], state, harness_.scenario)) {
      if (change.field != count_field || std::stoul(*change.right) < std::stoul(*change.left) ||
          is_noise(change, outcome))
        continue;
      Story story = outcome.story;
      story.resize(outcome.story_lengths.at(step));
      return Finding{
          *change.left == "0" ? Mistake::outside_leak : Mistake::created_twice,
          fmt::format(
              "After step {}, the outside system has {} of the kind {}. Without faults, it has {}",
              step, *change.right, change.object.kind, *change.left),
          std::move(story)};
    }
  }
  return std::nullopt;
}

bool Baseline::is_noise(const Difference& change, const Outcome& outcome) {
  // The fake may have numbered its resources in another order.
  for (const auto& id : outcome_.outside.ids) {
    const size_t at = change.left ? change.left->rfind(id) : id.npos;
    for (const auto& other : outcome.outside.ids)
      if (at != id.npos && change.field != count_field &&
          std::string(*change.left).replace(at, id.size(), other) == change.right)
        return true;
  }
  return noise().fields.contains(noise_key(change));
}

std::optional<Finding> Baseline::compare(const Outcome& outcome) {
  if (outcome_.follows_time) return std::nullopt;
  for (const auto& [step, state] : outcome.states) {
    const auto wanted = outcome_.states.find(step);
    if (wanted == outcome_.states.end()) continue;
    for (const auto& change : differences(wanted->second, state, harness_.scenario)) {
      // A status may report refused writes.
      if (outcome.saw_refusals && change.field.starts_with("status.")) continue;
      if (is_noise(change, outcome)) continue;
      const std::string what =
          change.field.empty()
              ? change.object.title() + (change.left ? " is missing" : " exists, but should not")
              : fmt::format("{} of {} is {} instead of {}", change.field, change.object.title(),
                            value_text(change.right), value_text(change.left));
      Story story = outcome.story;
      story.resize(outcome.story_lengths.at(step));
      return Finding{
          Mistake::other_result,
          step == last_state
              ? "Compared with a later replacement, " + what
              : fmt::format("Compared with a run without faults, {} after step {}", what, step),
          std::move(story)};
    }
  }
  return std::nullopt;
}

const Baseline::Noise& Baseline::noise() {
  if (noise_) return *noise_;
  noise_.emplace();
  for (unsigned i = 1; i <= variations; ++i) {
    Attempt varied = attempt_;
    varied.variation = i;
    varied.trial.seed += i;
    harness_.actor_session.reset();
    const Outcome outcome = play(harness_, varied);
    noise_->steps.insert(outcome.unmet.begin(), outcome.unmet.end());
    for (const auto& [step, state] : outcome.states)
      if (const auto wanted = outcome_.states.find(step); wanted != outcome_.states.end())
        for (const auto& change : differences(wanted->second, state, harness_.scenario))
          noise_->fields.insert(noise_key(change));
  }
  return *noise_;
}

}  // namespace shoal::tester
