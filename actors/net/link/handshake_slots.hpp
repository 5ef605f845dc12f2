#pragma once
// Decides which connection loses its slot when too many have not identified themselves yet. Anybody
// who reaches the port can hold such slots, so a full table must not simply refuse newcomers. Pure.

#include <optional>
#include <span>
#include <string_view>

#include "schema/base/time.hpp"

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

}  // namespace shoal::link
