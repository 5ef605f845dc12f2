#include "schema/base/sha256.hpp"

#include <openssl/evp.h>
#include <openssl/hmac.h>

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

std::array<uint8_t, hmac_bytes> hmac_sha256_array(std::string_view key, std::string_view text) {
  std::array<uint8_t, hmac_bytes> digest;
  const uint8_t* done =
      HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
           reinterpret_cast<const uint8_t*>(text.data()), text.size(), digest.data(), nullptr);
  SHOAL_CHECK(done != nullptr, "OpenSSL computes an HMAC");
  return digest;
}

std::string hmac_sha256(std::string_view key, std::string_view text) {
  const auto digest = hmac_sha256_array(key, text);
  return {digest.begin(), digest.end()};
}

}  // namespace shoal
