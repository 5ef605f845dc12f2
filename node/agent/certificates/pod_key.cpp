#include "node/agent/certificates/pod_key.hpp"

#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>

#include "actors/net/tls/openssl_types.hpp"

namespace shoal::agent {
namespace {

EVP_PKEY* new_key(std::string_view type) {
  if (type == "RSA3072") return EVP_RSA_gen(3072);
  if (type == "RSA4096") return EVP_RSA_gen(4096);
  if (type == "ECDSAP256") return EVP_EC_gen("P-256");
  if (type == "ECDSAP384") return EVP_EC_gen("P-384");
  if (type == "ECDSAP521") return EVP_EC_gen("P-521");
  if (type == "ED25519") return EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519");
  return nullptr;
}

}  // namespace

Result<PodKey> generate_pod_key(std::string_view type) {
  tls::KeyPtr key(new_key(type));
  const tls::SigningRequestPtr request(X509_REQ_new());
  const tls::BioPtr der(BIO_new(BIO_s_mem()));
  const EVP_MD* digest = type == "ED25519" ? nullptr : EVP_sha256();  // Ed25519 has its own
  if (!key || !X509_REQ_set_pubkey(request.get(), key.get()) ||
      X509_REQ_sign(request.get(), key.get(), digest) <= 0 ||
      !i2d_X509_REQ_bio(der.get(), request.get()))
    return tls::openssl_error(Code::internal, "cannot generate a key of type " + std::string(type));
  using Impl = tls::PrivateKey::Impl;
  return PodKey{tls::PrivateKey(std::make_shared<const Impl>(Impl{std::move(key)})).to_pem(),
                tls::bio_text(der.get())};
}

bool is_issued_to(std::string_view chain_pem, const PodKey& key) {
  const auto leaf = tls::Certificate::from_pem(chain_pem);
  const auto own = tls::PrivateKey::from_pem(key.pem);
  return leaf.ok() && own.ok() && leaf->public_key() == own->public_key();
}

}  // namespace shoal::agent
