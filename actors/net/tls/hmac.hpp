#pragma once
// HMAC-SHA-256. Thread safe.

#include <string>
#include <string_view>

namespace shoal::tls {

inline constexpr size_t hmac_bytes = 32;

std::string hmac_sha256(std::string_view key, std::string_view text);

}  // namespace shoal::tls
