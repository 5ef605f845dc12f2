#pragma once
// Actors that poll align their timers to multiples of their period. Their timers then fire
// together, and the threads of an idle node wake up less often.

#include "schema/base/time.hpp"

namespace shoal {

// Returns the time until the next poll: more than zero, and at most `period`.
inline Duration poll_delay(MonoTime now, Duration period) {
  return period - now.time_since_epoch() % period;
}

}  // namespace shoal
