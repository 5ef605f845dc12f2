#pragma once
// IP addresses and ranges that are valid, but not written in the usual way. Pure.

#include <string>
#include <vector>

#include "schema/vocab/status.hpp"

namespace shoal {

// Returns an IPv6 address or range as RFC 5952 writes it, and any other text as it is.
std::string canonical_address(const std::string& text);

// Newer fields accept only the canonical form.
void validate_canonical(const std::string& text, const std::string& path,
                        std::vector<Cause>& faults);

// Adds a warning if the address or range at `path` is not canonical.
void warn_of_address(const std::string& text, const std::string& path,
                     std::vector<std::string>& warnings);
void warn_of_addresses(const std::vector<std::string>& texts, const std::string& list,
                       std::vector<std::string>& warnings);

}  // namespace shoal
