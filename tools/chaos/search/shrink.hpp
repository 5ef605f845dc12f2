#pragma once
// Searches for the smallest schedule that still shows a violation. A real cluster never repeats a
// history exactly, so each candidate gets several trials. Pure.

#include <functional>

#include "tools/chaos/search/replay.hpp"

namespace shoal::chaos {

inline constexpr int measuring_trials = 5;

enum class TrialResult {
  violated,
  not_violated,
  unavailable,  // no more trials are possible
};
using RunTrial = std::function<TrialResult(const Schedule&)>;

struct Shrunk {
  Schedule schedule;      // empty if no trial has shown the violation
  bool complete = false;  // the search has run out of candidates, and not out of trials
  // Only the trials after the search count, because the search favours lucky ones.
  int trials = 0;
  int violations = 0;
};

// Calls `search` for the candidates, and then `measure` for the result.
Shrunk shrink(const Replay& replay, const RunTrial& search, const RunTrial& measure);

}  // namespace shoal::chaos
