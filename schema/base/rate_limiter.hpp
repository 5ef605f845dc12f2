#pragma once
// Rate limits. Pure: the time is an argument. Not thread safe.

#include <algorithm>
#include <cstdint>

#include "schema/base/time.hpp"

namespace shoal {

// A token bucket whose tokens are time. Each operation has a cost, and the time that passes refills
// the bucket. A new bucket is full. The limits are arguments, so they may change between calls.
class RateLimiter {
 public:
  // Charges `cost` and returns true, unless more than `burst` would be used up.
  bool take(MonoTime now, Duration cost, Duration burst) {
    if (used(now) + cost > burst) return false;
    charge(now, cost);
    return true;
  }
  // Allows one operation, and the next one when `interval` has passed.
  bool once_per(MonoTime now, Duration interval) { return take(now, interval, interval); }
  // Allows `count` operations at once, and then `count` in each second.
  bool per_second(MonoTime now, int64_t count) {
    return count > 0 && take(now, Duration(1s) / count, 1s);
  }

  // Charges for an operation that cannot be refused. The caller then waits for delay().
  void charge(MonoTime now, Duration cost) { full_at_ = std::max(full_at_, now) + cost; }
  // Returns the time until at most `burst` is used up.
  Duration delay(MonoTime now, Duration burst) const {
    return std::max(used(now) - burst, Duration::zero());
  }
  // Returns the time until the bucket is full.
  Duration used(MonoTime now) const { return std::max(full_at_, now) - now; }

 private:
  MonoTime full_at_ = MonoTime::min();
};

}  // namespace shoal
