#pragma once
// Exponential backoff: a delay that doubles with each failure, up to a limit. Pure. The caller
// keeps either the number of failures or the last delay, and adds jitter if it needs any.

#include <algorithm>

#include "schema/base/rate_limiter.hpp"
#include "schema/base/time.hpp"

namespace shoal {

// Returns the delay that follows `previous`: twice as long, but at least `first` and at most `max`.
// A `previous` of zero means that nothing has failed yet.
constexpr Duration next_backoff(Duration first, Duration max, Duration previous) {
  return std::min(std::max(2 * previous, first), max);
}

}  // namespace shoal
