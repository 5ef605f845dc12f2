#pragma once
// Decides which connection loses its slot when too many have not identified themselves yet. Anybody
// who reaches the port can hold such slots, so a full table must not simply refuse newcomers. Also
// limits the rate of handshakes, which run on the thread that carries Raft's heartbeats. Pure.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "schema/base/rate_limiter.hpp"

namespace shoal::link {

// A node completes its handshake well within this time.
inline constexpr Duration handshake_grace = std::chrono::seconds(1);

struct Handshake {
  std::string_view source;  // the IP address
  bool silent = false;      // the client has not begun the TLS handshake
  Duration age{};
};

// Returns the index of the connection to close for a new one from `source`, or nothing if the new
// one has to be refused. The source with the most connections loses one, so no source can displace
// another. A handshake that makes progress is kept unless its source has more than its share.
std::optional<size_t> choose_displaced(std::span<const Handshake> open, std::string_view source);

// Limits for each second. All addresses that belong to no member share the second limit, because
// one machine can use many addresses.
inline constexpr size_t handshakes_of_source_max = 30, handshakes_of_strangers_max = 150;

class HandshakeRates {
 public:
  // Counts a connection, and returns false if it must be closed before its handshake.
  bool take(const std::string& source, bool is_member, MonoTime now);

 private:
  RateLimiter sweeps_;
  std::map<std::string, RateLimiter> by_source_;  // a sweep removes those that are full again
  RateLimiter of_strangers_;
};

}  // namespace shoal::link
