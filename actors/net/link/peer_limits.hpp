#pragma once
// Bounds the work that a peer which is not trusted causes on the links' thread. Pure.

#include <algorithm>
#include <cstddef>

#include "schema/base/time.hpp"

namespace shoal::link {

// The rates apply to each of the peer's two connections, so that a full bulk connection does not
// delay its heartbeats.
struct PeerLimits {
  size_t frame_bytes_max = 0;  // a larger frame closes the connection
  size_t bytes_per_second = 1;
  size_t messages_per_second = 1;  // of all types, also heartbeats and the parts of frames
  Duration burst = std::chrono::seconds(2);  // the allowance for this period may be used at once
};

// A token bucket. Bytes and messages both use it up.
class ReadBudget {
 public:
  // Counts a message. Returns how long the connection must not be read, or zero.
  Duration spend(const PeerLimits& limits, size_t bytes, MonoTime now) {
    const size_t second = Duration(std::chrono::seconds(1)).count();
    const Duration cost(second / limits.messages_per_second +
                        second * bytes / limits.bytes_per_second);
    full_at_ = std::max(full_at_, now) + cost;
    const Duration debt = full_at_ - now - limits.burst;
    return debt > Duration() ? std::max(debt, pause_min) : Duration();
  }

 private:
  // A timer for each message would cost more than the message.
  static constexpr Duration pause_min = std::chrono::milliseconds(10);
  MonoTime full_at_ = MonoTime::min();
};

}  // namespace shoal::link
