#pragma once
// SHA-256, for names that Kubernetes derives from a hash. Pure modules cannot use OpenSSL; code
// that handles secrets must (actors/net/tls).

#include <array>
#include <cstdint>
#include <string_view>

namespace shoal {

std::array<uint8_t, 32> sha256(std::string_view data);

}  // namespace shoal
