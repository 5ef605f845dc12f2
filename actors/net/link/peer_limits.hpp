#pragma once
// Bounds the work that a peer which is not trusted causes on the links' thread. Pure.

#include <algorithm>
#include <cstddef>

#include "schema/base/rate_limiter.hpp"

namespace shoal::link {

// The rates apply to each of the peer's two connections, so that a full bulk connection does not
// delay its heartbeats.
struct PeerLimits {
  size_t frame_bytes_max = 0;  // a larger frame closes the connection
  size_t bytes_per_second = 1;
  size_t messages_per_second = 1;  // of all types, also heartbeats and the parts of frames
  Duration burst = std::chrono::seconds(2);  // the allowance for this period may be used at once
};

// Bytes and messages use up the same budget.
class ReadBudget {
 public:
  // Counts a message. Returns how long the connection must not be read, or zero.
  Duration spend(const PeerLimits& limits, size_t bytes, MonoTime now) {
    const size_t second = Duration(std::chrono::seconds(1)).count();
    const Duration cost(second / limits.messages_per_second +
                        second * bytes / limits.bytes_per_second);
    limiter_.charge(now, cost);
    const Duration debt = limiter_.delay(now, limits.burst);
    return debt > Duration() ? std::max(debt, pause_min) : Duration();
  }

 private:
  // A timer for each message would cost more than the message.
  static constexpr Duration pause_min = std::chrono::milliseconds(10);
  RateLimiter limiter_;
};

}  // namespace shoal::link
