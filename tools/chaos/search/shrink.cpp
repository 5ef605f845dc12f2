#include "tools/chaos/search/shrink.hpp"

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/shrink.hpp"
#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

constexpr int trials_per_candidate = 2;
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
  if (std::ranges::none_of(by_name, [](const auto& entry) { return entry.written.find("pod"); }))
    return {by_selector, by_selector, by_name};
  std::vector<Schedule> forms = {by_name};
  for (const Schedule& other : replay.on_other_pods)
    if (Schedule form = last_steps(other, steps); !std::ranges::count(forms, form))
      forms.push_back(std::move(form));
  forms.insert(forms.end(), {by_name, by_selector});
  return forms;
}

// Returns false if the time cannot be shortened. The duration of a kill is only a limit.
bool halve_time(json::Value& written, std::string_view key) {
  const auto time = api::Duration::parse(json::text_at(written, key));
  if (!time.ok() || (key == "duration" && happens_once(json::text_at(written, "fault"))))
    return false;
  const Duration half = std::chrono::floor<std::chrono::milliseconds>(Duration(time->ns()) / 2);
  if (half < shortened_min) return key == "after" && written.erase(key);
  written.set(key, duration_text(half));
  return true;
}

class ShrinkSearch {
 public:
  explicit ShrinkSearch(const RunTrial& trial) : trial_(trial) {}

  // The cause of a violation is usually in the last steps before it.
  bool reproduce(const Replay& replay) {
    for (int round = 1; round <= reproducing_rounds_max; ++round) {
      patience_ = round * trials_per_candidate;
      for (size_t steps = 1;; steps *= 2) {
        const std::vector<Schedule> forms = forms_of_last_steps(replay, steps);
        for (const Schedule& form : forms) {
          if (!adopt(form, 1)) continue;
          if (round == 1 && form.size() > 1 && violates(form)) violations_needed_ = 2;
          return true;
        }
        if (last_steps(replay.by_selector, steps).size() == replay.by_selector.size()) break;
      }
    }
    return false;
  }

  void remove_faults() {
    const Schedule all = best();
    const auto still_violates = [&](const Schedule& rest) { return adopt(rest, patience_); };
    shrink_list(all, still_violates, {.repeats_last_pass = false});
  }

  // A shorter fault is not worth a rarer violation, so it must show it twice in a row.
  void shorten_faults() {
    for (size_t i = 0; i < best().size(); ++i)
      for (const char* key : {"duration", "wait", "after"}) {
        Schedule shorter = best();
        while (halve_time(shorter[i].written, key) && violates(shorter) && violates(shorter))
          adopted_.push_back(shorter);
      }
  }

  const std::vector<Schedule>& adopted() const { return adopted_; }
  bool stopped() const { return stopped_; }

 private:
  const Schedule& best() const { return adopted_.back(); }

  bool violates(const Schedule& candidate) {
    if (stopped_ || count_faults(candidate) == 0) return false;
    const TrialResult result = trial_(candidate);
    stopped_ = result == TrialResult::unavailable;
    return result == TrialResult::violated;
  }

  bool adopt(const Schedule& candidate, int misses_max) {
    int violations = 0, misses = 0;
    while (violations < violations_needed_ && misses < misses_max)
      ++(violates(candidate) ? violations : misses);
    if (misses == misses_max) return false;
    adopted_.push_back(candidate);
    return true;
  }

  const RunTrial& trial_;
  std::vector<Schedule> adopted_;        // each is smaller than the one before
  int patience_ = trials_per_candidate;  // more if the violation was hard to reproduce
  int violations_needed_ = 1;            // two keep a reliable schedule from becoming a lucky one
  bool stopped_ = false;
};

Shrunk with_frequency(Shrunk shrunk, const RunTrial& measure) {
  for (; shrunk.trials < measuring_trials; ++shrunk.trials) {
    const TrialResult result = measure(shrunk.schedule);
    if (result == TrialResult::unavailable) break;
    shrunk.violations += result == TrialResult::violated;
  }
  return shrunk;
}

}  // namespace

Shrunk shrink(const Replay& replay, const RunTrial& search, const RunTrial& measure) {
  ShrinkSearch state(search);
  if (!state.reproduce(replay)) return {{}, !state.stopped()};
  state.remove_faults();
  const std::vector<Schedule> unshortened = state.adopted();
  state.shorten_faults();
  Shrunk result = with_frequency({state.adopted().back(), !state.stopped()}, measure);
  // The last reductions may have been lucky.
  const auto reconsider = [&](const Schedule& schedule) {
    if (schedule == result.schedule || result.trials < measuring_trials) return;
    const Shrunk larger = with_frequency({schedule, result.complete}, measure);
    if (larger.violations > result.violations) result = larger;
  };
  if (2 * result.violations < measuring_trials) reconsider(unshortened.back());
  if (result.violations == 0 && unshortened.size() > 1) reconsider(unshortened.rbegin()[1]);
  return result;
}

}  // namespace shoal::chaos
