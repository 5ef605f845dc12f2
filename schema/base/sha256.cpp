#include "schema/base/sha256.hpp"

#include <openssl/sha.h>

#include "schema/base/text.hpp"

namespace shoal {

std::array<uint8_t, 32> sha256(std::string_view data) {
  std::array<uint8_t, 32> digest;
  SHA256(reinterpret_cast<const unsigned char*>(data.data()), data.size(), digest.data());
  return digest;
}

std::string sha256_hex(std::string_view data) {
  const auto digest = sha256(data);
  return to_hex({reinterpret_cast<const char*>(digest.data()), digest.size()});
}

}  // namespace shoal
