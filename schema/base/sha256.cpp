#include "schema/base/sha256.hpp"

#include <openssl/sha.h>

namespace shoal {

std::array<uint8_t, 32> sha256(std::string_view data) {
  std::array<uint8_t, 32> digest;
  SHA256(reinterpret_cast<const unsigned char*>(data.data()), data.size(), digest.data());
  return digest;
}

}  // namespace shoal
