#pragma once
// SHA-256 and HMAC-SHA-256, computed by OpenSSL. Pure.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace shoal {

std::array<uint8_t, 32> sha256(std::string_view data);
std::string sha256_hex(std::string_view data);  // 64 lower-case digits

inline constexpr size_t hmac_bytes = 32;
std::string hmac_sha256(std::string_view key, std::string_view text);
// The same for a result that is a key itself: it leaves no copy on the heap.
std::array<uint8_t, hmac_bytes> hmac_sha256_array(std::string_view key, std::string_view text);

}  // namespace shoal
