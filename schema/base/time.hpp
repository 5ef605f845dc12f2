#pragma once
// Time as an input. There are two clocks, which must not be mixed: WallTime is written into objects
// and log entries; MonoTime is used for measuring durations and for timers. Decisions receive both
// as values. Only actors have a Clock.

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace shoal {

using Duration = std::chrono::nanoseconds;
using WallTime = std::chrono::time_point<std::chrono::system_clock, Duration>;
using MonoTime = std::chrono::time_point<std::chrono::steady_clock, Duration>;
using namespace std::chrono_literals;

// The interface through which actors read the time. The real implementation uses the system's
// clocks; MonoTime is CLOCK_BOOTTIME, so leases also expire while the machine is suspended. In the
// simulator, the event loop advances the clock. Thread safe.
class Clock {
 public:
  virtual ~Clock() = default;
  virtual MonoTime mono() const = 0;
  virtual WallTime wall() const = 0;
};

// The clock of this process. Only main() and tests of actors may use it.
const Clock& system_clock();

inline int64_t to_unix_ns(WallTime t) {
  return t.time_since_epoch().count();
}
inline WallTime wall_from_unix_ns(int64_t ns) {
  return WallTime(Duration(ns));
}

// Objects can hold the years 0 to 9999, but a WallTime cannot. Times before 1970 or after 2106
// become the nearest limit, which leaves room to add or subtract a hundred years.
constexpr WallTime bounded_wall(int64_t unix_s) {
  return WallTime(std::chrono::seconds(std::clamp<int64_t>(unix_s, 0, UINT32_MAX)));
}

// Returns Unix time, rounded down to whole seconds.
inline int64_t unix_seconds(WallTime time) {
  return std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count();
}

}  // namespace shoal
