#include "actors/net/tls/hmac.hpp"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "schema/base/check.hpp"

namespace shoal::tls {

std::string hmac_sha256(std::string_view key, std::string_view text) {
  std::string digest(hmac_bytes, '\0');
  SHOAL_CHECK(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
                   reinterpret_cast<const unsigned char*>(text.data()), text.size(),
                   reinterpret_cast<unsigned char*>(digest.data()), nullptr) != nullptr,
              "OpenSSL cannot compute an HMAC");
  return digest;
}

}  // namespace shoal::tls
