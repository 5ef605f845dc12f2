#pragma once
// Converts the numbers of seconds in objects, which may be as large as 2^63 - 1. Pure.

#include <algorithm>

#include "schema/base/time.hpp"

namespace shoal::controllers {

// Longer times count as this long, so that adding them to a WallTime does not overflow.
inline constexpr int64_t seconds_max = 100ll * 365 * 24 * 3600;

constexpr Duration bounded_seconds(int64_t seconds) {
  return std::chrono::seconds(std::clamp<int64_t>(seconds, 0, seconds_max));
}

}  // namespace shoal::controllers
