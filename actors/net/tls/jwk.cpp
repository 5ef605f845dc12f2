#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include "actors/net/tls/jwt.hpp"
#include "actors/net/tls/openssl_types.hpp"
#include "schema/base/base64.hpp"

namespace shoal::tls {
namespace {

using NumberPtr = std::unique_ptr<BIGNUM, Deleter<BN_free>>;

// Returns a number of the key as base64url. Coordinates have a fixed length, other numbers as many
// bytes as they need.
std::string number_of(const PublicKey& key, const char* name, int bytes = 0) {
  BIGNUM* found = nullptr;
  if (!EVP_PKEY_get_bn_param(key.impl().key.get(), name, &found)) return {};
  const NumberPtr number(found);
  std::string raw(static_cast<size_t>(bytes ? bytes : BN_num_bytes(found)), '\0');
  BN_bn2binpad(found, reinterpret_cast<unsigned char*>(raw.data()), static_cast<int>(raw.size()));
  return encode_base64url(raw);
}

// The name of a curve in a JSON Web Key, and the size of its coordinates.
struct Curve {
  std::string_view algorithm, name;
  int bytes;
};
constexpr Curve curves[] = {{"ES256", "P-256", 32}, {"ES384", "P-384", 48}, {"ES512", "P-521", 66}};

KeyPtr key_of(const PemBlock& block) {
  const std::string_view name = block.label;
  const auto* data = reinterpret_cast<const unsigned char*>(block.der.data());
  if (name == PEM_STRING_PUBLIC) return KeyPtr(d2i_PUBKEY(nullptr, &data, std::ssize(block.der)));
  if (name == PEM_STRING_RSA_PUBLIC)
    return KeyPtr(d2i_PublicKey(EVP_PKEY_RSA, nullptr, &data, std::ssize(block.der)));
  if (name == PEM_STRING_X509) {
    const CertificatePtr certificate(d2i_X509(nullptr, &data, std::ssize(block.der)));
    return KeyPtr(certificate ? X509_get_pubkey(certificate.get()) : nullptr);
  }
  if (name.ends_with("PRIVATE KEY"))
    return KeyPtr(d2i_AutoPrivateKey(nullptr, &data, std::ssize(block.der)));
  return nullptr;
}

}  // namespace

Result<std::string> json_web_key(const PublicKey& key) {
  SHOAL_ASSIGN(const std::string algorithm, jwt_algorithm(key));
  const std::string id = key_id(key);
  auto member = [](std::string_view name, std::string_view value) {
    return ",\"" + std::string(name) + "\":\"" + std::string(value) + "\"";
  };
  for (const Curve& curve : curves) {
    if (curve.algorithm != algorithm) continue;
    return R"({"use":"sig","kty":"EC")" + member("kid", id) + member("crv", curve.name) +
           member("alg", algorithm) +
           member("x", number_of(key, OSSL_PKEY_PARAM_EC_PUB_X, curve.bytes)) +
           member("y", number_of(key, OSSL_PKEY_PARAM_EC_PUB_Y, curve.bytes)) + "}";
  }
  return R"({"use":"sig","kty":"RSA")" + member("kid", id) + member("alg", algorithm) +
         member("n", number_of(key, OSSL_PKEY_PARAM_RSA_N)) +
         member("e", number_of(key, OSSL_PKEY_PARAM_RSA_E)) + "}";
}

Result<std::vector<PublicKey>> read_public_keys(std::string_view pem) {
  std::vector<PublicKey> keys;
  for (const PemBlock& block : pem_blocks(pem)) {
    KeyPtr key = key_of(block);
    if (!key) continue;
    // Only the public part of the key is kept.
    const PublicKey whole(std::make_shared<const PublicKey::Impl>(PublicKey::Impl{std::move(key)}));
    SHOAL_ASSIGN(PublicKey read, PublicKey::from_der(whole.to_der()));
    if (jwt_algorithm(read).ok()) keys.push_back(std::move(read));
  }
  const Status none = openssl_error(Code::invalid, "no RSA or ECDSA key");
  if (keys.empty()) return none;
  return keys;
}

}  // namespace shoal::tls
