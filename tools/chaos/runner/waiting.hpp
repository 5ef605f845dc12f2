#pragma once
// The real clock, for the threads of a run. Thread safe.

#include <condition_variable>
#include <mutex>
#include <stop_token>

#include "schema/base/time.hpp"

namespace shoal::chaos {

inline MonoTime runner_now() {
  return system_clock().mono();
}

// Sleeps. Returns false as soon as a stop is requested.
inline bool sleep_unless_stopped(Duration duration, const std::stop_token& stop) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait_for(lock, stop, duration, [] { return false; });
  return !stop.stop_requested();
}

}  // namespace shoal::chaos
