#pragma once
// SHA-256, computed by OpenSSL. Pure.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace shoal {

std::array<uint8_t, 32> sha256(std::string_view data);
std::string sha256_hex(std::string_view data);  // 64 lower-case digits

}  // namespace shoal
