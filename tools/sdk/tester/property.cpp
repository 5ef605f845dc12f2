// The table of the properties, and the attempts of each.

#include "tools/sdk/tester/property.hpp"

#include <algorithm>

#include "tools/sdk/tester/changes.hpp"

namespace shoal::tester {
namespace {

namespace testing = controllers::testing;
using Attempts = std::vector<Attempt>;

// The limits on the places of faults. If a run has more, they are spread evenly.
constexpr uint64_t writes_max = 20;
constexpr uint64_t deletion_places_max = 6;
constexpr uint64_t notifications_max = 6;
constexpr uint64_t random_trials = 3;  // of each property with random faults
// The limit on the steps after which a property plays its ending.
constexpr size_t prefixes_max = 4;
// The limits of the property `inputs`.
constexpr size_t originals_per_kind_max = 3;
constexpr size_t generated_max = 200;

// Returns the places of the run without faults at which faults are injected.
testing::Reach reach_of(const Baseline& baseline, uint64_t places_max = writes_max) {
  const Outcome& outcome = baseline.outcome();
  testing::Reach reach{.notifications = testing::spread(outcome.notifications, notifications_max),
                       .seed = baseline.harness().seed,
                       .random_trials = random_trials};
  for (const uint64_t number : testing::spread(outcome.proposals.size(), places_max))
    reach.writes.push_back(outcome.proposals[number - 1]);
  return reach;
}

// Each argument is a function of trials.hpp.
template <auto... trials_of>
Attempts with_faults(const Baseline& baseline) {
  Attempts attempts;
  for (const auto& trials : {trials_of(reach_of(baseline))...})
    for (const auto& trial : trials) attempts.push_back({baseline.attempt().steps, trial});
  return attempts;
}

// Returns prefixes of the scenario that end with a write, without expectations. There is at least
// one, and the longest comes last.
Attempts after_writes(const Baseline& baseline, Ending ending) {
  using enum scenario::Step::Verb;
  Attempts all;
  Attempt prefix{.trial = baseline.attempt().trial, .ending = ending};
  for (const auto& step : baseline.attempt().steps) {
    if (step.verb == expect) continue;
    prefix.steps.push_back(step);
    if (step.settle && step.verb != remove && step.verb != wait) all.push_back(prefix);
  }
  if (all.empty()) all.push_back(prefix);
  if (all.size() <= prefixes_max) return all;

  Attempts sample;  // the first, the last, and others at equal distances
  for (size_t i = 0; i < prefixes_max; ++i)
    sample.push_back(all[i * (all.size() - 1) / (prefixes_max - 1)]);
  return sample;
}

// Returns the longest of these prefixes that deletes no primary object, or else the shortest.
Attempt before_deletions(const Baseline& baseline, Ending ending) {
  const auto deletes_primary = [&](const scenario::Step& step) {
    return step.verb == scenario::Step::Verb::remove &&
           step.objects.front().kind() == baseline.harness().primary_kind();
  };
  Attempts all = after_writes(baseline, ending);
  while (all.size() > 1 && std::ranges::any_of(all.back().steps, deletes_primary)) all.pop_back();
  return all.back();
}

Attempts explorations(const Baseline& baseline) {
  return {before_deletions(baseline, Ending::exploration)};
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
  const testing::Reach reach = reach_of(baseline, deletion_places_max);
  for (const auto& trial : testing::early_deletions(reach, delete_primaries))
    attempts.push_back({baseline.attempt().steps, trial});
  return attempts;
}

Attempts with_call_faults(const Baseline& baseline) {
  constexpr CallFault faults[] = {{.after = true, .kills = true},
                                  {.after = false, .kills = true},
                                  {.after = true, .kills = false},
                                  {.after = false, .kills = false},
                                  {.after = true, .kills = true, .deletes = true}};
  Attempts attempts;
  for (const CallFault& fault : faults)
    for (const size_t call : baseline.outcome().outside.distinct_calls) {
      Attempt& attempt = attempts.emplace_back(baseline.attempt());
      attempt.call_fault = fault;
      attempt.call_fault.call = call;
    }
  return attempts;
}

Attempts with_twins(const Baseline& baseline) {
  Attempts attempts = after_writes(baseline, Ending::twin);
  if (baseline.harness().fake)
    attempts.push_back(before_deletions(baseline, Ending::twin_elsewhere));
  return attempts;
}

// Whether the program may get objects of this kind.
bool is_input(const external::Description& program, const std::string& kind) {
  for (const auto* kinds : {&program.reads, &program.writes, &program.children})
    if (std::ranges::count(*kinds, kind, &external::Kind::kind) > 0) return true;
  return kind == program.primary.kind;
}

// Returns the replacements for the objects that are given, or that these steps apply.
std::vector<Generated> generated_objects(const Harness& harness, const Steps& steps) {
  std::vector<Generated> all;
  std::map<std::string, size_t> originals;  // by kind
  const auto add_variants_of = [&](const scenario::Object& object, size_t step) {
    const std::string kind = object.kind();
    if (!is_input(harness.description, kind) || originals[kind] == originals_per_kind_max) return;
    ++originals[kind];

    const bool may_be_missing = kind != harness.primary_kind() && kind != "Namespace";
    if (may_be_missing) all.push_back({step, object.title()});
    for (auto& variant : variants_of(object.tree, harness.schema_of(object)))
      if (!scenario::ignores(harness.scenario, kind, variant.path))
        all.push_back({step, object.title(), std::move(variant)});
  };

  for (const auto& object : harness.scenario.given) add_variants_of(object, given_step);
  for (const auto& step : steps) {
    if (step.verb != scenario::Step::Verb::apply) continue;
    for (const auto& object : step.objects) add_variants_of(object, step.number);
  }
  return all;
}

Attempts with_other_inputs(const Baseline& baseline) {
  Attempt attempt = after_writes(baseline, Ending::generated).back();
  // A generated period may be very short, so a wait could take very many reconciles.
  std::erase_if(attempt.steps,
                [](const auto& step) { return step.verb == scenario::Step::Verb::wait; });

  const std::vector<Generated> all = generated_objects(baseline.harness(), attempt.steps);
  Attempts attempts;
  for (const uint64_t number : testing::spread(all.size(), generated_max)) {
    attempt.generated = all[number - 1];
    attempts.push_back(attempt);
  }
  return attempts;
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

}  // namespace shoal::tester
