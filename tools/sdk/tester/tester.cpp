// The course of a test: the run without faults, the attempts of each property, and the search for a
// shorter story if one of them fails.

#include "tools/sdk/tester/tester.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/escaping.hpp"
#include "tools/sdk/tester/conversions.hpp"
#include "tools/sdk/tester/property.hpp"
#include "tools/sdk/tester/purity.hpp"
#include "tools/sdk/tester/story_shrinker.hpp"

namespace shoal::tester {
namespace {

// One answer of the program may take this part of the timeout, and so may the search for a shorter
// story.
constexpr int timeout_parts = 30;
constexpr Duration answer_timeout_min = 8s;
// The checks end this long before the timeout, which leaves time to stop the processes.
constexpr Duration exit_reserve = 300ms;

// Tests the chosen properties, up to the first finding, and fills in the verdict.
class Search {
 public:
  Search(Harness& harness, const Options& options, Verdict& verdict)
      : harness_(harness), options_(options), verdict_(verdict) {}

  void run() {
    // The conversions come first, because a scenario for an old version fails if its conversion
    // does.
    if (is_chosen("conversions")) {
      report("conversions", check_conversions(harness_, round_trips_));
      if (verdict_.finding || harness_.review_failure) return;
    }

    Baseline baseline(harness_, harness_.scenario.steps);
    const MonoTime first_calls = system_clock().mono();
    plan(baseline);
    judge_baseline(baseline.outcome());
    if (verdict_.finding) return;

    const bool made_all_attempts = make_attempts(baseline);
    if (!made_all_attempts || !is_chosen("state") || !harness_.session) return;
    report("state", find_predictable_secret(harness_));
    if (!verdict_.finding) report("state", replay_shuffled(harness_, first_calls + 1s));
  }

 private:
  struct Chosen {
    const Property* property;
    std::vector<Attempt> attempts;
  };

  bool is_chosen(std::string_view name) const {
    if (name == "scenario" || name == options_.only) return true;
    if (!options_.only.empty() || harness_.skips(name)) return false;
    if (name == "conversions") return !other_versions(harness_.description).empty();
    if (name == "outside-calls") return !harness_.description.actor_types.empty();
    return true;
  }

  void plan(const Baseline& baseline) {
    for (const auto& property : properties()) {
      if (!is_chosen(property.name)) continue;
      chosen_.push_back({&property, property.attempts(baseline)});

      size_t runs_so_far = 0;
      if (property.name == "scenario") runs_so_far = 1;
      if (property.name == "conversions") runs_so_far = round_trips_;
      verdict_.tested.push_back({.property = std::string(property.name),
                                 .summary = std::string(property.summary),
                                 .runs = harness_.cut_short ? 0 : runs_so_far,
                                 .planned = runs_so_far + chosen_.back().attempts.size()});
    }
  }

  void judge_baseline(const Outcome& outcome) {
    verdict_.baseline_story = outcome.story;
    verdict_.notes = outcome.notes;
    if (outcome.follows_time)
      verdict_.notes.push_back(
          "The controller writes on a schedule, so runs with faults are judged by the expectations "
          "and the deletion, and their objects are not compared");

    const Property& scenario = properties().front();
    conclude(scenario, outcome.finding);
    if (!verdict_.finding) conclude(scenario, check_use_of_fake(outcome));
  }

  std::optional<Finding> check_use_of_fake(const Outcome& outcome) {
    const auto& outside = harness_.scenario.outside;
    if (!outside) return std::nullopt;
    if (!outside->command.empty() && outcome.outside.calls == 0)
      return Finding{Mistake::bad_scenario,
                     "No actor has called the fake outside system. Pass 127.0.0.1:$PORT to the "
                     "program under `env`, and remove the rules under `actors`"};
    if (!outcome.added_resources)
      harness_.notes.insert(
          "No list under `outside.kinds` has changed its length, so duplicates and leaks were not "
          "checked");
    return std::nullopt;
  }

  // The properties take turns, so that each gets its share if the time is short. Returns false if a
  // finding or the lack of time has ended that.
  bool make_attempts(Baseline& baseline) {
    size_t rounds = 0;
    for (const Chosen& chosen : chosen_) rounds = std::max(rounds, chosen.attempts.size());

    for (size_t round = 0; round < rounds; ++round)
      for (size_t i = 0; i < chosen_.size(); ++i) {
        const auto& [property, attempts] = chosen_[i];
        if (round >= attempts.size()) continue;
        const Baseline::Judged judged = baseline.judge(attempts[round]);
        if (harness_.cut_short) return false;  // a further run might have explained a finding

        count(attempts[round], judged, verdict_.tested[i]);
        conclude(*property, judged.finding);
        if (!verdict_.finding && property->name == "state")
          report("state", replay_backwards(harness_));
        if (verdict_.finding) return false;
      }
    return true;
  }

  void count(const Attempt& attempt, const Baseline::Judged& judged, Verdict::Tested& tested) {
    if (judged.took_place || judged.finding) {
      ++tested.runs;
      return;
    }
    --tested.planned;
    if (attempt.interrupts_call())
      harness_.notes.insert("The calls of the actors vary, so some were not interrupted");
  }

  // Reports what a run has found, if anything. A program that is not a function of its input can
  // cause any other finding, so that is checked first.
  void conclude(const Property& property, std::optional<Finding> finding) {
    if (harness_.contradiction) report("state", explain_contradiction(harness_));
    if (!finding) return;
    const bool can_replay = harness_.session && !harness_.calls.empty();
    if (!verdict_.finding && can_replay) report("state", replay_backwards(harness_));

    if (verdict_.finding) {
      if (finding->mistake == Mistake::never_settles)
        verdict_.finding->problem += ", so the object never settles: " + finding->problem;
      return;
    }

    report(property.name, with_shortest_story(harness_, property, std::move(*finding)));
  }

  void report(std::string_view property, std::optional<Finding> finding) {
    if (!finding) return;
    verdict_.finding = std::move(finding);
    verdict_.failed_property = property;
  }

  Harness& harness_;
  const Options& options_;
  Verdict& verdict_;
  std::vector<Chosen> chosen_;  // in the order of Verdict::tested
  size_t round_trips_ = 0;      // that check_conversions() has made
};

// State may come from the calls of any property.
std::string repeat_command(const Options& options, const std::string& property) {
  const std::string only = property == "state" ? options.only : property;
  return fmt::format(
      "shoal controller test {}{} --seed {}{}",
      options.program.empty() ? "." : shell_quoted(options.program),
      options.scenario.empty() ? "" : " --scenario " + shell_quoted(options.scenario), options.seed,
      only.empty() ? "" : " --only " + only);
}

std::vector<std::string_view> property_names() {
  std::vector<std::string_view> names;
  for (const auto& property : properties()) names.push_back(property.name);
  return names;
}

Status check_only(const std::string& only) {
  const auto names = property_names();
  if (only.empty() || std::ranges::count(names, only) > 0) return {};
  return {Code::bad_request, fmt::format("--only must be one of {}", fmt::join(names, ", "))};
}

Status check_skip(const scenario::Scenario& scenario) {
  auto names = property_names();
  std::erase(names, "scenario");
  for (const auto& name : scenario.skip)
    if (std::ranges::count(names, name) == 0)
      return {Code::bad_request, fmt::format("`skip` may list {}", fmt::join(names, ", "))};
  return {};
}

// Adds the findings and the notes that belong to no single run.
void complete_verdict(const Harness& harness, const Options& options, Verdict& verdict) {
  // A failed review explains whatever else has gone wrong. But if it has only run out of time, it
  // must not hide a mistake of the program.
  const auto& review_failure = harness.review_failure;
  const bool has_mistake = verdict.finding && blames_program(verdict.finding->mistake);
  if (review_failure && (blames_program(review_failure->mistake) || !has_mistake)) {
    verdict.finding = review_failure;
    verdict.failed_property = options.only;
  }

  if (!verdict.finding && harness.cut_short)
    verdict.finding =
        Finding{Mistake::out_of_time, "Nothing was found, but not all checks were made"};
  if (!verdict.finding && harness.changed_spec && !harness.compared_change) {
    verdict.finding = Finding{Mistake::nothing_compared, "An ignored update would not be found"};
    verdict.failed_property = "changes";
  }
  if (verdict.finding) verdict.repeat = repeat_command(options, verdict.failed_property);

  verdict.notes.insert(verdict.notes.end(), harness.notes.begin(), harness.notes.end());
  if (!options.only.empty()) return;
  for (const auto& name : harness.scenario.skip)
    verdict.notes.push_back("The scenario skips the property " + name);
}

}  // namespace

Result<Verdict> test(const Options& options) {
  const MonoTime began = system_clock().mono();
  SHOAL_TRY(check_only(options.only));
  SHOAL_ASSIGN(auto program, project::find_program(options.program));
  const std::string file =
      options.scenario.empty() ? program.folder + "/scenario.yaml" : options.scenario;
  SHOAL_ASSIGN(auto scenario, scenario::load(file));
  SHOAL_TRY(check_skip(scenario));

  const Launch launch{
      .program = std::move(program),
      .answer_timeout = std::max(options.timeout / timeout_parts, answer_timeout_min),
      .verbose = options.verbose,
      .deadline = began + options.timeout - exit_reserve};
  Harness harness{.launch = launch, .scenario = std::move(scenario), .seed = options.seed};

  Verdict verdict;
  verdict.finding = harness.prepare();
  verdict.controller = harness.description.name;
  if (!verdict.finding) Search(harness, options, verdict).run();
  complete_verdict(harness, options, verdict);
  verdict.took = system_clock().mono() - began;
  return verdict;
}

}  // namespace shoal::tester
