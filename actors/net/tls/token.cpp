#include "actors/net/tls/token.hpp"

#include <openssl/crypto.h>
#include <openssl/rand.h>

#include "schema/base/check.hpp"

namespace shoal::tls {

std::string random_bytes(size_t count) {
  std::string bytes(count, '\0');
  int good = RAND_bytes(reinterpret_cast<unsigned char*>(bytes.data()), static_cast<int>(count));
  SHOAL_CHECK(good == 1, "the kernel gives random bytes");
  return bytes;
}

std::string random_token(size_t length) {
  static constexpr std::string_view alphabet = "abcdefghijklmnopqrstuvwxyz0123456789";
  std::string token;
  while (token.size() < length) {
    for (unsigned char byte : random_bytes(length)) {
      // 252 is the largest multiple of 36 in a byte. Larger values are skipped, because they would
      // make some characters more likely.
      if (byte < 252 && token.size() < length) token += alphabet[byte % 36];
    }
  }
  return token;
}

bool constant_time_equal(std::string_view a, std::string_view b) {
  return a.size() == b.size() && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace shoal::tls
