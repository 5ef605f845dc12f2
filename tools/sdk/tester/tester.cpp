#include "tools/sdk/tester/tester.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/shrink.hpp"
#include "tools/sdk/tester/conversions.hpp"
#include "tools/sdk/tester/property.hpp"

namespace shoal::tester {
namespace {

// One answer of the program may take this part of the timeout, and so may the search for a shorter
// story.
constexpr int timeout_parts = 30;
constexpr Duration answer_timeout_min = 8s;
constexpr Duration exit_reserve = 300ms;

// Decides whether fewer steps still show a finding.
class Shrinker {
 public:
  Shrinker(Harness& harness, const Property& property, Finding finding, MonoTime until)
      : harness_(harness), property_(property), best_(std::move(finding)), until_(until) {}

  Finding run() && {
    // A step relies on the ones before it, so the search begins with the shortest failing prefix.
    Steps steps;
    for (const auto& step : harness_.scenario.steps) {
      steps.push_back(step);
      if (steps.size() < harness_.scenario.steps.size() && still_fails(steps)) break;
    }
    steps = shrink_list(steps, std::bind_front(&Shrinker::still_fails, this), {.from_end = true});

    for (size_t i = 0; i < steps.size(); ++i) {
      const auto fails_with = [&](const std::vector<scenario::Object>& objects) {
        Steps fewer = steps;
        fewer[i].objects = objects;
        return still_fails(std::move(fewer));
      };
      steps[i].objects = shrink_list(steps[i].objects, fails_with, {.from_end = true});
    }
    return std::move(best_);
  }

 private:
  bool has_time() const { return system_clock().mono() < until_ && !harness_.cut_short; }

  // A reconcile may fail for another reason once a step is missing.
  bool accept(const std::optional<Finding>& found) {
    if (!found || harness_.cut_short || found->mistake != best_.mistake) return false;
    if (found->mistake == Mistake::failing_reconcile && found->problem != best_.problem)
      return false;
    if (found->story.size() <= best_.story.size()) best_ = *found;
    return true;
  }

  bool still_fails(Steps steps) {
    if (!has_time()) return false;
    Baseline baseline(harness_, std::move(steps));
    if (baseline.outcome().finding) return accept(baseline.outcome().finding);
    for (const auto& attempt : property_.attempts(baseline))
      if (has_time() && accept(baseline.judge(attempt))) return true;
    return false;
  }

  Harness& harness_;
  const Property& property_;
  Finding best_;
  MonoTime until_;
};

class Search {
 public:
  Search(Harness& harness, const Options& options, Verdict& verdict)
      : harness_(harness), options_(options), verdict_(verdict) {}

  void run() {
    if (is_chosen("conversions") && !conversions_hold()) return;
    Baseline baseline(harness_, harness_.scenario.steps);
    const MonoTime first_calls = system_clock().mono();
    verdict_.baseline_story = baseline.outcome().story;
    verdict_.notes = baseline.outcome().notes;
    if (baseline.outcome().follows_time)
      verdict_.notes.push_back(
          "The controller writes on a schedule, so runs with faults are judged by the expectations "
          "and the deletion, and their objects are not compared");
    plan(baseline);
    if (conclude(properties().front(), baseline.outcome().finding)) return;
    if (conclude(properties().front(), check_use_of_fake(baseline))) return;
    // The properties take turns, so that each gets its share if the time is short.
    size_t rounds = 0;
    for (const auto& [property, attempts] : chosen_) rounds = std::max(rounds, attempts.size());
    for (size_t round = 0; round < rounds; ++round)
      for (size_t i = 0; i < chosen_.size(); ++i)
        if (round < chosen_[i].second.size() && run_one(baseline, i, round)) return;
    if (is_chosen("state") && harness_.session && !impure(find_predictable_secret(harness_)))
      impure(replay_shuffled(harness_, first_calls + 1s));
  }

 private:
  // This comes first, because a scenario for an old version fails if its conversion does.
  bool conversions_hold() {
    verdict_.finding = check_conversions(harness_, round_trips_);
    if (verdict_.finding) verdict_.failed_property = "conversions";
    return !verdict_.finding && !harness_.review_failure;
  }

  // Returns whether the search is over.
  bool run_one(Baseline& baseline, size_t position, size_t round) {
    const auto& [property, attempts] = chosen_[position];
    auto finding = baseline.judge(attempts[round]);
    if (harness_.cut_short) return true;  // a further run might have explained the finding
    Verdict::Tested& tested = verdict_.tested[position];
    if (baseline.took_place() || finding) {
      ++tested.runs;
    } else {
      --tested.planned;
      if (attempts[round].call_fault.call > 0)
        harness_.notes.insert("The calls of the actors vary, so some were not interrupted");
    }
    if (conclude(*property, std::move(finding))) return true;
    return property->name == "state" && impure(replay_backwards(harness_, harness_.calls.size()));
  }

  std::optional<Finding> check_use_of_fake(const Baseline& baseline) {
    const auto& outside = harness_.scenario.outside;
    if (!outside) return std::nullopt;
    if (!outside->command.empty() && baseline.outcome().outside.calls == 0)
      return Finding{Mistake::bad_scenario,
                     "No actor has called the fake outside system. Pass 127.0.0.1:$PORT to the "
                     "program under `env`, and remove the rules under `actors`"};
    if (!baseline.outcome().changed_resources)
      harness_.notes.insert(
          "No list under `outside.kinds` has changed its length, so duplicates and leaks were not "
          "checked");
    return std::nullopt;
  }

  bool is_chosen(std::string_view name) const {
    if (name == "scenario" || name == options_.only) return true;
    if (name == "conversions" && other_versions(harness_.description).empty()) return false;
    return options_.only.empty() && std::ranges::count(harness_.scenario.skip, name) == 0 &&
           (name != "outside-calls" || !harness_.description.actor_types.empty());
  }

  void plan(const Baseline& baseline) {
    for (const auto& property : properties()) {
      if (!is_chosen(property.name)) continue;
      const size_t baseline_runs = property.name == "conversions" ? round_trips_
                                   : chosen_.empty()              ? 1
                                                                  : 0;
      chosen_.emplace_back(&property, property.attempts(baseline));
      verdict_.tested.push_back({std::string(property.name), std::string(property.summary),
                                 harness_.cut_short ? 0 : baseline_runs,
                                 baseline_runs + chosen_.back().second.size()});
    }
  }

  bool impure(std::optional<Finding> finding) {
    if (!finding) return false;
    verdict_.finding = std::move(finding);
    verdict_.failed_property = "state";
    return true;
  }

  // Returns whether the search is over. A program that is not a function of its input can cause any
  // other finding, so that is checked first.
  bool conclude(const Property& property, std::optional<Finding> finding) {
    if (harness_.contradiction) impure(explain_contradiction(harness_));
    if (finding && !verdict_.finding && harness_.session && !harness_.calls.empty())
      impure(replay_backwards(harness_, harness_.calls.size()));
    if (verdict_.finding && finding && finding->mistake == Mistake::never_settles)
      verdict_.finding->problem += ", so the object never settles: " + finding->problem;
    if (verdict_.finding || !finding) return verdict_.finding.has_value();
    // Without some of the steps before it, any expectation fails.
    const Mistake mistake = finding->mistake;
    const bool generates_steps =
        property.name == "inputs" || property.name == "changes" || property.name == "names";
    if (blames_program(mistake) && mistake != Mistake::hang &&
        mistake != Mistake::unmet_expectation && !generates_steps)
      finding = Shrinker(harness_, property, std::move(*finding),
                         system_clock().mono() + harness_.launch.answer_timeout)
                    .run();
    verdict_.finding = std::move(finding);
    verdict_.failed_property = property.name;
    return true;
  }

  Harness& harness_;
  const Options& options_;
  Verdict& verdict_;
  std::vector<std::pair<const Property*, std::vector<Attempt>>> chosen_;  // as Verdict::tested
  size_t round_trips_ = 0;
};

std::string shell_word(const std::string& word) {
  const auto plain = [](unsigned char c) { return std::isalnum(c) || std::strchr("./-_", c); };
  if (std::ranges::all_of(word, plain)) return word;
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

// State may come from the calls of any property.
std::string repeat_command(const Options& options, const std::string& property) {
  const std::string only = property == "state" ? options.only : property;
  return fmt::format("shoal controller test {}{} --seed {}{}",
                     options.program.empty() ? "." : shell_word(options.program),
                     options.scenario.empty() ? "" : " --scenario " + shell_word(options.scenario),
                     options.seed, only.empty() ? "" : " --only " + only);
}

}  // namespace

Result<Verdict> test(const Options& options) {
  const MonoTime began = system_clock().mono();
  std::vector<std::string_view> names;
  for (const auto& property : properties()) names.push_back(property.name);
  if (!options.only.empty() && !std::ranges::count(names, options.only))
    return Status(Code::bad_request,
                  fmt::format("--only must be one of {}", fmt::join(names, ", ")));
  SHOAL_ASSIGN(auto program, project::find_program(options.program));
  SHOAL_ASSIGN(auto scenario,
               scenario::load(options.scenario.empty() ? program.folder + "/scenario.yaml"
                                                       : options.scenario));
  names.erase(names.begin());
  for (const auto& name : scenario.skip)
    if (!std::ranges::count(names, name))
      return Status(Code::bad_request, fmt::format("`skip` may list {}", fmt::join(names, ", ")));
  const MonoTime deadline = began + options.timeout - exit_reserve;
  const Duration answer_timeout = std::max(options.timeout / timeout_parts, answer_timeout_min);
  Harness harness{{std::move(program), answer_timeout, options.verbose, deadline},
                  std::move(scenario),
                  options.seed,
                  deadline};
  Verdict verdict;
  verdict.finding = harness.prepare();
  verdict.controller = harness.description.name;
  if (!verdict.finding) Search(harness, options, verdict).run();
  if (const auto& failure = harness.review_failure;
      failure && (blames_program(failure->mistake) || !verdict.finding ||
                  !blames_program(verdict.finding->mistake))) {
    verdict.finding = failure;
    verdict.failed_property = options.only;
  }
  if (!verdict.finding && harness.cut_short)
    verdict.finding =
        Finding{Mistake::out_of_time, "Nothing was found, but not all checks were made"};
  if (!verdict.finding && harness.changed_spec && !harness.compared_change) {
    verdict.finding = Finding{Mistake::nothing_compared, "An ignored update would not be found"};
    verdict.failed_property = "changes";
  }
  verdict.notes.insert(verdict.notes.end(), harness.notes.begin(), harness.notes.end());
  for (const auto& name : harness.scenario.skip)
    if (options.only.empty()) verdict.notes.push_back("The scenario skips the property " + name);
  if (verdict.finding) verdict.repeat = repeat_command(options, verdict.failed_property);
  verdict.took = system_clock().mono() - began;
  return verdict;
}

}  // namespace shoal::tester
