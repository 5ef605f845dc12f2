#pragma once
// Decides whether a fault is the cause of a difference, from further runs with and without it.
// Pure.

#include "tools/sdk/operators/analysis/baseline.hpp"

namespace shoal::operators {

// The end of a run. A run ends at its first difference.
struct RunEnd {
  size_t step = 0;
  bool injected = false;  // the fault has had an effect
  std::vector<Difference> differences;
};

struct Confirmation {
  std::vector<Difference> differences;  // those that the fault causes
  std::string_view doubt;               // why `differences` is empty
};

// Keeps the differences of `first` that each repetition shows after its fault, and that the run
// without the fault does not show at the same step.
Confirmation confirm(const RunEnd& first, const std::vector<RunEnd>& repetitions,
                     const RunEnd& without_fault);

}  // namespace shoal::operators
