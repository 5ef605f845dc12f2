#include "tools/sdk/tester/tester.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/sdk/tester/property.hpp"

namespace shoal::tester {
namespace {

// Shares of the timeout, in percent.
constexpr int answer_timeout_share = 50;  // for one answer of the program
constexpr int search_share = 60;          // new runs begin until then
constexpr int shrink_share = 80;
constexpr int deadline_share = 90;  // runs are cut off

// Decides whether fewer steps still show a finding.
class Shrinker {
 public:
  Shrinker(Harness& harness, const Property& property, Finding finding, MonoTime until)
      : harness_(harness), property_(property), best_(std::move(finding)), until_(until) {}

  Finding run() && {
    Steps steps = harness_.scenario.steps;
    for (size_t count = 1; count < steps.size(); ++count) {
      if (!still_fails({steps.begin(), steps.begin() + std::ptrdiff_t(count)})) continue;
      steps.resize(count);
    }
    for (size_t i = steps.size(); i-- > 0;) {
      Steps fewer = steps;
      fewer.erase(fewer.begin() + std::ptrdiff_t(i));
      if (still_fails(fewer)) steps = std::move(fewer);
    }
    for (size_t i = 0; i < steps.size(); ++i)
      for (size_t k = steps[i].objects.size(); k-- > 0 && steps[i].objects.size() > 1;) {
        Steps fewer = steps;
        fewer[i].objects.erase(fewer[i].objects.begin() + std::ptrdiff_t(k));
        if (still_fails(fewer)) steps = std::move(fewer);
      }
    return std::move(best_);
  }

 private:
  bool has_time() const { return system_clock().mono() < until_; }

  // A reconcile may fail for another reason once a step is missing.
  bool accept(const std::optional<Finding>& found) {
    if (!found || found->mistake != best_.mistake) return false;
    if (found->mistake == Mistake::failing_reconcile && found->problem != best_.problem)
      return false;
    if (found->story.size() <= best_.story.size()) best_ = *found;
    return true;
  }

  bool still_fails(Steps steps) {
    if (steps.empty() || !has_time()) return false;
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
  Search(Harness& harness, const Options& options, MonoTime began, Verdict& verdict)
      : harness_(harness), options_(options), began_(began), verdict_(verdict) {}

  void run() {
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
    // The properties take turns, so that each gets its share if the time is short.
    for (size_t round = 0, left = 1; left > 0; ++round) {
      left = 0;
      for (size_t i = 0; i < chosen_.size(); ++i) {
        const auto& [property, attempts] = chosen_[i];
        if (round >= attempts.size() || system_clock().mono() > at(search_share)) continue;
        ++left;
        auto finding = baseline.judge(attempts[round]);
        if (finding && finding->mistake == Mistake::out_of_time) continue;
        ++verdict_.tested[i].runs;
        if (conclude(*property, std::move(finding))) return;
        if (property->name == "state" && impure(replay_backwards(harness_, harness_.calls.size())))
          return;
      }
    }
    if (is_chosen("state") && harness_.session) impure(replay_shuffled(harness_, first_calls + 1s));
    for (const auto& tested : verdict_.tested)
      if (!verdict_.finding && tested.runs == 0 && tested.planned > 0)
        verdict_.finding =
            Finding{Mistake::out_of_time, "There was no time to test " + tested.property};
  }

 private:
  MonoTime at(int share) const { return began_ + options_.timeout * share / 100; }
  bool is_chosen(std::string_view name) const {
    return options_.only.empty() || options_.only == name || name == "scenario";
  }

  void plan(const Baseline& baseline) {
    for (const auto& property : properties()) {
      if (!is_chosen(property.name)) continue;
      const size_t baseline_runs = chosen_.empty() ? 1 : 0;
      chosen_.emplace_back(&property, property.attempts(baseline));
      verdict_.tested.push_back({std::string(property.name), std::string(property.summary),
                                 baseline_runs, baseline_runs + chosen_.back().second.size()});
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
    if (blames_program(mistake) && mistake != Mistake::hang &&
        mistake != Mistake::unmet_expectation)
      finding = Shrinker(harness_, property, std::move(*finding), at(shrink_share)).run();
    verdict_.finding = std::move(finding);
    verdict_.failed_property = property.name;
    return true;
  }

  Harness& harness_;
  const Options& options_;
  MonoTime began_;
  Verdict& verdict_;
  std::vector<std::pair<const Property*, std::vector<Attempt>>> chosen_;  // as Verdict::tested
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
  Harness harness{
      {std::move(program), options.timeout * answer_timeout_share / 100, options.verbose},
      std::move(scenario),
      options.seed,
      began + options.timeout * deadline_share / 100};
  Verdict verdict;
  verdict.finding = harness.prepare();
  verdict.controller = harness.description.name;
  if (!verdict.finding) Search(harness, options, began, verdict).run();
  if (verdict.finding) verdict.repeat = repeat_command(options, verdict.failed_property);
  verdict.took = system_clock().mono() - began;
  return verdict;
}

}  // namespace shoal::tester
