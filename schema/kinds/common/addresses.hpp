#pragma once
// IP addresses and ranges that are valid, but not written in the usual way. Pure.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "schema/base/status.hpp"

namespace shoal {

// Returns an address as 16 bytes, with IPv4 mapped to IPv6, or nothing if it is not an address.
std::optional<std::array<uint8_t, 16>> address_bytes(const std::string& text);
bool is_mapped_ipv4(const std::array<uint8_t, 16>& bytes);

// Returns an IPv6 address or range as RFC 5952 writes it, and any other text as it is.
std::string canonical_address(const std::string& text);

// Newer fields accept only the canonical form.
void validate_canonical(const std::string& text, const std::string& path,
                        std::vector<Cause>& errors);

// Adds a warning if the address or range at `path` is not canonical.
void warn_of_address(const std::string& text, const std::string& path,
                     std::vector<std::string>& warnings);
void warn_of_addresses(const std::vector<std::string>& texts, const std::string& list,
                       std::vector<std::string>& warnings);

// Refuses addresses that are only valid on one machine or one link.
void validate_endpoint_address(const std::string& address, const std::string& path,
                               std::vector<Cause>& errors);

}  // namespace shoal
