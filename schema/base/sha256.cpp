#include "schema/base/sha256.hpp"

#include <openssl/evp.h>

#include "schema/base/check.hpp"
#include "schema/base/text.hpp"

namespace shoal {

std::array<uint8_t, 32> sha256(std::string_view data) {
  // SHA256() would look the algorithm up in each call, which takes longer than hashing a token.
  static const EVP_MD* const algorithm = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  std::array<uint8_t, 32> digest;
  const int done = EVP_Digest(data.data(), data.size(), digest.data(), nullptr, algorithm, nullptr);
  SHOAL_CHECK(done == 1, "OpenSSL computes SHA-256");
  return digest;
}

std::string sha256_hex(std::string_view data) {
  const auto digest = sha256(data);
  return to_hex({reinterpret_cast<const char*>(digest.data()), digest.size()});
}

}  // namespace shoal
