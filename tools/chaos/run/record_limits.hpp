#pragma once
// Limits of a Run that both the workload and the verdicts must know.

#include <cstddef>

namespace shoal::chaos {

// Later attempts of a probe are not recorded, which leaves the run inconclusive.
inline constexpr size_t probe_results_max = 500'000;

}  // namespace shoal::chaos
