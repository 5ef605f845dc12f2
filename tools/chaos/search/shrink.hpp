#pragma once
// Searches for the smallest schedule that still shows a violation. A real cluster never repeats a
// history exactly, so each candidate gets several trials. Pure: the caller runs the trials.

#include <functional>

#include "tools/chaos/search/replay.hpp"

namespace shoal::chaos {

// The number of trials that measure how often a result shows the violation.
inline constexpr int measuring_trials = 5;

enum class TrialResult {
  violated,
  not_violated,
  unavailable,  // no more trials are possible
};
// Runs the schedule once on a cluster. The schedule has at least one fault.
using RunTrial = std::function<TrialResult(const Schedule&)>;

struct Shrunk {
  // The smallest schedule that was found. Empty if no trial has shown the violation.
  Schedule schedule;
  // Whether the search has run out of candidates. If not, it has run out of trials.
  bool complete = false;
  // The trials of `schedule` after the search, at most `measuring_trials`. The trials during the
  // search do not count, because the search favours lucky ones.
  int trials = 0;
  // How many of these trials have shown the violation.
  int violations = 0;
};

// Calls `search` for the candidates, and then `measure` for the result. If the result rarely shows
// the violation, up to two earlier candidates are measured too, and the most reliable one wins.
Shrunk shrink(const Replay& replay, const RunTrial& search, const RunTrial& measure);

}  // namespace shoal::chaos
