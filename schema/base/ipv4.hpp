#pragma once
// IPv4 addresses and ranges as numbers, in host byte order. Pure.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shoal {

// Returns nothing if the text is not an address, or has a number with a leading zero.
std::optional<uint32_t> parse_ipv4(std::string_view text);
std::string print_ipv4(uint32_t address);

struct Ipv4Range {
  uint32_t base = 0;  // the first address; its host bits are 0
  uint8_t bits = 0;   // length of the prefix

  uint64_t size() const { return uint64_t{1} << (32 - bits); }
  // The first and the last address of a network belong to no host.
  bool has_host(uint32_t address) const;
  bool overlaps(const Ipv4Range& other) const {
    return other.base - base < size() || base - other.base < other.size();
  }
  std::string to_string() const;  // "10.96.0.0/16"
  bool operator==(const Ipv4Range&) const = default;
};

// Clears the host bits: "10.0.0.7/24" is 10.0.0.0/24.
std::optional<Ipv4Range> parse_ipv4_range(std::string_view text);

}  // namespace shoal
