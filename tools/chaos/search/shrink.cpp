// The search has three stages: it reproduces the violation, removes faults, and shortens times.

#include "tools/chaos/search/shrink.hpp"

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/shrink.hpp"
#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

constexpr int misses_per_round = 2;
constexpr int reproducing_rounds_max = 3;
constexpr Duration shortened_min = 1s;

Schedule last_steps(Schedule schedule, size_t steps) {
  const size_t last = schedule.back().step;
  std::erase_if(schedule, [&](const ReplayEntry& entry) { return entry.step + steps <= last; });
  return schedule;
}

// Returns the forms of the last steps in the order in which they are tried. A pod is best chosen by
// its name, because a selector may hit a follower as well as the primary. A node is best chosen by
// its role. The best form gets a second chance.
std::vector<Schedule> forms_of_last_steps(const Replay& replay, size_t steps) {
  const Schedule by_selector = last_steps(replay.by_selector, steps);
  const Schedule by_name = last_steps(replay.by_name, steps);
  const auto names_pod = [](const ReplayEntry& entry) { return entry.written.find("pod"); };
  if (std::ranges::none_of(by_name, names_pod)) return {by_selector, by_selector, by_name};

  std::vector<Schedule> forms = {by_name};
  for (const Schedule& other : replay.on_other_pods) {
    Schedule form = last_steps(other, steps);
    if (std::ranges::count(forms, form) == 0) forms.push_back(std::move(form));
  }
  forms.insert(forms.end(), {by_name, by_selector});
  return forms;
}

// Halves the time in the field `key`. Returns false if that time cannot be shortened.
bool halve_time(json::Value& written, std::string_view key) {
  const auto time = api::Duration::parse(json::text_at(written, key));
  // The duration of a kill is the time in which its target must recover.
  const bool is_deadline = key == "duration" && happens_once(json::text_at(written, "fault"));
  if (!time.ok() || is_deadline) return false;

  const Duration half = std::chrono::floor<std::chrono::milliseconds>(Duration(time->ns()) / 2);
  if (half >= shortened_min) {
    written.set(key, duration_text(half));
    return true;
  }

  // Only a delay can be left out.
  if (key != "after") return false;
  written.erase(key);
  return true;
}

class ShrinkSearch {
 public:
  explicit ShrinkSearch(const RunTrial& trial) : trial_(trial) {}

  // Returns whether a trial has shown the violation. The other stages require that.
  bool reproduce(const Replay& replay) {
    for (int round = 1; round <= reproducing_rounds_max; ++round) {
      if (!reproduce_with_last_steps(replay)) continue;

      misses_max_ = round * misses_per_round;
      const bool is_reliable = round == 1 && best().size() > 1 && violates(best());
      if (is_reliable) violations_needed_ = 2;
      return true;
    }
    return false;
  }

  void remove_faults() {
    const Schedule all = best();
    const auto is_adopted = std::bind_front(&ShrinkSearch::try_to_adopt, this);
    shrink_list(all, is_adopted, {.repeats_last_pass = false});
  }

  void shorten_times() {
    for (size_t position = 0; position < best().size(); ++position)
      for (const char* key : {"duration", "wait", "after"}) shorten_time(position, key);
  }

  const std::vector<Schedule>& adopted() const { return adopted_; }
  const Schedule& best() const { return adopted_.back(); }
  bool stopped() const { return stopped_; }

 private:
  // The cause of a violation is usually in the last steps before it.
  bool reproduce_with_last_steps(const Replay& replay) {
    for (size_t steps = 1;; steps *= 2) {
      for (const Schedule& form : forms_of_last_steps(replay, steps)) {
        if (!violates(form)) continue;
        adopted_.push_back(form);
        return true;
      }
      const bool tried_all_steps = last_steps(replay.by_selector, steps) == replay.by_selector;
      if (tried_all_steps) return false;
    }
  }

  // A shorter fault is not worth a rarer violation, so it must show the violation twice in a row.
  void shorten_time(size_t position, std::string_view key) {
    for (;;) {
      Schedule shorter = best();
      if (!halve_time(shorter[position].written, key)) return;
      for (int trial = 0; trial < 2; ++trial)
        if (!violates(shorter)) return;
      adopted_.push_back(std::move(shorter));
    }
  }

  bool try_to_adopt(const Schedule& candidate) {
    int violations = 0;
    int misses = 0;
    while (violations < violations_needed_) {
      if (violates(candidate))
        ++violations;
      else
        ++misses;
      if (misses == misses_max_) return false;
    }
    adopted_.push_back(candidate);
    return true;
  }

  bool violates(const Schedule& candidate) {
    if (stopped_ || count_faults(candidate) == 0) return false;
    const TrialResult result = trial_(candidate);
    stopped_ = result == TrialResult::unavailable;
    return result == TrialResult::violated;
  }

  const RunTrial& trial_;
  // The schedules that have shown the violation. Each is smaller than the one before.
  std::vector<Schedule> adopted_;
  // A candidate is dropped after this many trials without the violation. The number is higher if
  // the violation was hard to reproduce.
  int misses_max_ = misses_per_round;
  // A candidate is adopted after this many violations: two if the first schedule was reliable, so
  // that a lucky candidate does not replace it.
  int violations_needed_ = 1;
  // Set once a trial was unavailable. No trial is started afterwards.
  bool stopped_ = false;
};

Shrunk measured(Shrunk shrunk, const RunTrial& measure) {
  while (shrunk.trials < measuring_trials) {
    const TrialResult result = measure(shrunk.schedule);
    if (result == TrialResult::unavailable) break;
    ++shrunk.trials;
    if (result == TrialResult::violated) ++shrunk.violations;
  }
  return shrunk;
}

// Measures an earlier candidate, and returns it if it shows the violation more often than `result`.
Shrunk more_reliable(const Shrunk& result, const Schedule& earlier, const RunTrial& measure) {
  const bool is_out_of_trials = result.trials < measuring_trials;
  if (is_out_of_trials || earlier == result.schedule) return result;
  const Shrunk larger = measured({.schedule = earlier, .complete = result.complete}, measure);
  return larger.violations > result.violations ? larger : result;
}

}  // namespace

Shrunk shrink(const Replay& replay, const RunTrial& search, const RunTrial& measure) {
  ShrinkSearch state(search);
  if (!state.reproduce(replay)) return {.complete = !state.stopped()};
  state.remove_faults();
  const std::vector<Schedule> unshortened = state.adopted();
  state.shorten_times();
  Shrunk result = measured({.schedule = state.best(), .complete = !state.stopped()}, measure);

  // The last reductions may have been lucky. Undo the shortening, and then the last removal.
  if (2 * result.violations < measuring_trials)
    result = more_reliable(result, unshortened.back(), measure);
  if (result.violations == 0 && unshortened.size() > 1)
    result = more_reliable(result, unshortened[unshortened.size() - 2], measure);
  return result;
}

}  // namespace shoal::chaos
