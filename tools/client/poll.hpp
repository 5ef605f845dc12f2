#pragma once
// Waits for a condition that the tools can only poll.

#include <functional>
#include <thread>

#include "schema/base/time.hpp"

namespace shoal::client {

// Calls `done` at least once, with a pause of `gap` between the calls. Returns false if it has not
// returned true when `timeout` has passed.
inline bool poll_until(Duration timeout, Duration gap, const std::function<bool()>& done) {
  const MonoTime deadline = system_clock().mono() + timeout;
  while (!done()) {
    if (system_clock().mono() > deadline) return false;
    std::this_thread::sleep_for(gap);
  }
  return true;
}

}  // namespace shoal::client
