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

// Objects can hold the years 0 to 9999, but a WallTime cannot. Times before 1970 or after 2106
// become the nearest limit, which leaves room to add or subtract bounded_seconds().
constexpr WallTime bounded_wall(int64_t unix_s) {
  return WallTime(std::chrono::seconds(std::clamp<int64_t>(unix_s, 0, UINT32_MAX)));
}

}  // namespace shoal::controllers
