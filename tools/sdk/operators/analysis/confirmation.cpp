#include "tools/sdk/operators/analysis/confirmation.hpp"

#include <algorithm>

namespace shoal::operators {

Confirmation confirm(const RunEnd& first, const std::vector<RunEnd>& repetitions,
                     const RunEnd& without_fault) {
  const auto shows = [](const RunEnd& run, const Difference& one) {
    return std::ranges::count(run.differences, one.id(), &Difference::id) > 0;
  };
  auto kept = first.differences;
  for (const RunEnd& run : repetitions)
    std::erase_if(kept, [&](const Difference& one) { return !run.injected || !shows(run, one); });
  if (kept.empty()) return {{}, "did not repeat"};
  if (without_fault.step < first.step) return {{}, "a run without the fault differs earlier"};
  std::erase_if(kept, [&](const Difference& one) { return shows(without_fault, one); });
  if (kept.empty()) return {{}, "also appears without the fault"};
  return {std::move(kept), ""};
}

}  // namespace shoal::operators
