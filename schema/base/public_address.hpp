#pragma once
// Tells the IPv4 addresses that the internet can route from those that only one site uses. Pure.

#include <algorithm>

#include "schema/base/ipv4.hpp"

namespace shoal {

// The ranges of RFC 1918, that of carriers and VPNs (RFC 6598), and loopback.
inline constexpr const char* private_ipv4_ranges[] = {
    "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "127.0.0.0/8"};

// The ranges for documentation count as public, because examples and tests use them in that role.
inline bool is_public_address(uint32_t ip) {
  constexpr const char* special[] = {"0.0.0.0/8", "169.254.0.0/16", "198.18.0.0/15", "224.0.0.0/3"};
  const auto has_it = [&](const char* range) {
    return parse_ipv4_range(range)->overlaps({ip, 32});
  };
  return std::ranges::none_of(private_ipv4_ranges, has_it) && std::ranges::none_of(special, has_it);
}

}  // namespace shoal
