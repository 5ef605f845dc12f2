#include "actors/net/tls/key.hpp"

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <algorithm>
#include <array>

#include "actors/net/tls/openssl_types.hpp"
#include "schema/base/sha256.hpp"
#include "schema/codec/pkix/costly_curve.hpp"

namespace shoal::tls {

Status openssl_error(Code code, std::string_view doing) {
  std::string message(doing);
  if (unsigned long error = ERR_peek_last_error()) {
    std::array<char, 160> text{};
    ERR_error_string_n(error, text.data(), text.size());
    message += ": ";
    message += text.data();
  }
  ERR_clear_error();
  return Status(code, std::move(message));
}

static const EVP_MD* digest_of(Hash hash) {
  switch (hash) {
    case Hash::sha384:
      return EVP_sha384();
    case Hash::sha512:
      return EVP_sha512();
    default:
      return EVP_sha256();
  }
}

Result<PublicKey> PublicKey::from_pem(std::string_view pem) {
  for (const auto& block : pem_blocks(pem))
    if (block.label == "PUBLIC KEY") return from_der(block.der);
  return Status(Code::bad_request, "not a PEM public key");
}

Result<PublicKey> PublicKey::from_der(std::string_view spki_der) {
  auto bytes = reinterpret_cast<const unsigned char*>(spki_der.data());
  const unsigned char* end = bytes + spki_der.size();
  KeyPtr key(pkix::has_costly_curve(spki_der) ? nullptr : d2i_PUBKEY(nullptr, &bytes, end - bytes));
  if (!key || bytes != end) return openssl_error(Code::bad_request, "not a DER public key");
  return PublicKey(std::make_shared<const Impl>(Impl{std::move(key)}));
}

std::string PublicKey::to_pem() const {
  BioPtr bio(BIO_new(BIO_s_mem()));
  PEM_write_bio_PUBKEY(bio.get(), impl_->key.get());
  return bio_text(bio.get());
}

std::string PublicKey::to_der() const {
  unsigned char* data = nullptr;
  int size = i2d_PUBKEY(impl_->key.get(), &data);
  if (size <= 0) return {};
  std::string der(reinterpret_cast<char*>(data), static_cast<size_t>(size));
  OPENSSL_free(data);
  return der;
}

std::string PublicKey::pin() const {
  return "sha256:" + sha256_hex(to_der());
}

bool PublicKey::verify(std::string_view message, std::string_view signature, Hash hash) const {
  DigestPtr digest(EVP_MD_CTX_new());
  EVP_PKEY* key = impl_->key.get();
  bool good =
      EVP_DigestVerifyInit(digest.get(), nullptr, digest_of(hash), nullptr, key) == 1 &&
      EVP_DigestVerify(digest.get(), reinterpret_cast<const unsigned char*>(signature.data()),
                       signature.size(), reinterpret_cast<const unsigned char*>(message.data()),
                       message.size()) == 1;
  if (!good) ERR_clear_error();
  return good;
}

Result<PrivateKey> PrivateKey::generate() {
  KeyPtr key(EVP_EC_gen("P-256"));
  if (!key) return openssl_error(Code::internal, "generating a key");
  return PrivateKey(std::make_shared<const Impl>(Impl{std::move(key)}));
}

Result<PrivateKey> PrivateKey::derive(std::string_view secret, std::string_view purpose) {
  if (secret.size() < hmac_bytes) return Status(Code::internal, "the secret of a key is too short");
  std::string scalar = hmac_sha256(secret, purpose);
  scalar[0] &= 0x7f;  // keeps the number below the order of the curve
  // An ECPrivateKey (RFC 5915): version 1, the scalar, and the identifier of P-256.
  const std::string der =
      "\x30\x31\x02\x01\x01\x04\x20" + scalar + "\xa0\x0a\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07";
  const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
  KeyPtr key(d2i_PrivateKey(EVP_PKEY_EC, nullptr, &bytes, static_cast<long>(der.size())));
  if (!key) return openssl_error(Code::internal, "deriving a key");
  return PrivateKey(std::make_shared<const Impl>(Impl{std::move(key)}));
}

// OpenSSL does not compare the private numbers of an RSA key with its modulus. With oversized ones,
// a signature can take minutes.
static bool has_oversized_numbers(const EVP_PKEY* key) {
  if (!EVP_PKEY_is_a(key, "RSA") && !EVP_PKEY_is_a(key, "RSA-PSS")) return false;
  OSSL_PARAM* numbers = nullptr;
  if (EVP_PKEY_todata(key, EVP_PKEY_KEYPAIR, &numbers) != 1) return true;
  constexpr size_t slack_bytes = 16;  // the primes may differ a little in size
  const size_t modulus_bytes = EVP_PKEY_get_size(key);
  bool found = false;
  for (const OSSL_PARAM* each = numbers; each->key; ++each) {
    if (each->data_type != OSSL_PARAM_UNSIGNED_INTEGER) continue;
    const std::string_view name = each->key;
    const size_t bytes = name == "e"                  ? 0
                         : name == "n" || name == "d" ? modulus_bytes
                                                      : modulus_bytes / 2;
    found |= each->data_size > bytes + slack_bytes;
    OPENSSL_cleanse(each->data, each->data_size);
  }
  OSSL_PARAM_free(numbers);
  return found;
}

// OpenSSL computes the public half of other keys than RSA while it decodes them, with numbers of
// any size. So these may be only as large as a key on a named curve.
static KeyPtr decode_private_key(const PemBlock& block) {
  constexpr size_t other_bytes_max = 300;
  const auto* start = reinterpret_cast<const unsigned char*>(block.der.data());
  const auto* at = start;
  const std::unique_ptr<PKCS8_PRIV_KEY_INFO, Deleter<PKCS8_PRIV_KEY_INFO_free>> wrapped(
      d2i_PKCS8_PRIV_KEY_INFO(nullptr, &at, std::ssize(block.der)));
  int type = block.label == "RSA PRIVATE KEY" ? EVP_PKEY_RSA : EVP_PKEY_EC;
  const ASN1_OBJECT* algorithm = nullptr;
  const unsigned char* inner = start;  // BER may have split it, and it can have its own curve
  int inner_size = 0;
  if (wrapped && PKCS8_pkey_get0(&algorithm, &inner, &inner_size, nullptr, wrapped.get()))
    type = OBJ_obj2nid(algorithm);
  if (type != EVP_PKEY_RSA && type != EVP_PKEY_RSA_PSS && block.der.size() > other_bytes_max)
    return nullptr;
  if (pkix::has_costly_curve(block.der) ||
      pkix::has_costly_curve(std::string(inner, inner + inner_size)))
    return nullptr;
  return KeyPtr(wrapped ? EVP_PKCS82PKEY(wrapped.get())
                        : d2i_PrivateKey(type, nullptr, &start, std::ssize(block.der)));
}

Result<PrivateKey> PrivateKey::from_pem(std::string_view pem) {
  const auto blocks = pem_blocks(pem);
  const auto block = std::ranges::find_if(
      blocks, [](const PemBlock& each) { return each.label.ends_with("PRIVATE KEY"); });
  KeyPtr key = block == blocks.end() ? nullptr : decode_private_key(*block);
  if (!key)
    return openssl_error(Code::bad_request,
                         "not a PEM private key without a passphrase, for RSA or a named curve");
  ERR_clear_error();
  if (has_oversized_numbers(key.get()))
    return Status(Code::bad_request, "the numbers of the RSA key are too large for its modulus");
  return PrivateKey(std::make_shared<const Impl>(Impl{std::move(key)}));
}

std::string PrivateKey::to_pem() const {
  BioPtr bio(BIO_new(BIO_s_secmem()));
  PEM_write_bio_PKCS8PrivateKey(bio.get(), impl_->key.get(), nullptr, nullptr, 0, nullptr, nullptr);
  return bio_text(bio.get());
}

PublicKey PrivateKey::public_key() const {
  // The shared OpenSSL object also contains the private key, but PublicKey never returns it.
  return PublicKey(impl_);
}

Result<std::string> PrivateKey::sign(std::string_view message, Hash hash) const {
  DigestPtr digest(EVP_MD_CTX_new());
  auto bytes = reinterpret_cast<const unsigned char*>(message.data());
  size_t size = 0;
  if (EVP_DigestSignInit(digest.get(), nullptr, digest_of(hash), nullptr, impl_->key.get()) != 1 ||
      EVP_DigestSign(digest.get(), nullptr, &size, bytes, message.size()) != 1) {
    return openssl_error(Code::internal, "signing");
  }
  std::string signature(size, '\0');
  auto out = reinterpret_cast<unsigned char*>(signature.data());
  if (EVP_DigestSign(digest.get(), out, &size, bytes, message.size()) != 1) {
    return openssl_error(Code::internal, "signing");
  }
  signature.resize(size);
  return signature;
}

}  // namespace shoal::tls
