#pragma once
// Counts in objects have 32 bits, and users can set them to the largest value. Sums of them are
// therefore computed in 64 bits and converted back here. Pure.

#include <algorithm>
#include <cstdint>

namespace shoal::controllers {

constexpr int32_t bounded_count(int64_t count) {
  return static_cast<int32_t>(std::clamp<int64_t>(count, 0, INT32_MAX));
}

}  // namespace shoal::controllers
