#include "schema/codec/oci/digest.hpp"

#include <openssl/evp.h>

#include <new>

#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"

namespace shoal::oci {

bool is_digest(std::string_view text) {
  constexpr size_t digits = 64;
  return text.starts_with(digest_prefix) && text.size() == digest_prefix.size() + digits &&
         text.find_first_not_of("0123456789abcdef", digest_prefix.size()) == text.npos;
}

std::string digest_of(std::string_view content) {
  return std::string(digest_prefix) + sha256_hex(content);
}

Digester::Digester() : context_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  if (!context_ || EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr) != 1)
    throw std::bad_alloc();
}

void Digester::add(std::string_view piece) {
  EVP_DigestUpdate(context_.get(), piece.data(), piece.size());
}

std::string Digester::finish() {
  unsigned char hash[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  EVP_DigestFinal_ex(context_.get(), hash, &size);
  return std::string(digest_prefix) + to_hex({reinterpret_cast<const char*>(hash), size});
}

}  // namespace shoal::oci
