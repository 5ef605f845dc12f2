#include "actors/net/tls/authority.hpp"

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "actors/net/tls/openssl_types.hpp"
#include "actors/net/tls/subject.hpp"
#include "actors/net/tls/token.hpp"
#include "schema/base/time.hpp"

namespace shoal::tls {
namespace {

// The format depends on the year: UTCTime from 1950 to 2049, GeneralizedTime later. ASN1_TIME_set
// chooses it.
bool set_validity(X509* certificate, WallTime from, WallTime until) {
  return ASN1_TIME_set(X509_getm_notBefore(certificate), unix_seconds(from)) &&
         ASN1_TIME_set(X509_getm_notAfter(certificate), unix_seconds(until));
}

// A positive random number with 127 bits is unique without a counter.
bool set_serial(X509* certificate) {
  std::string bytes = random_bytes(16);
  bytes[0] = static_cast<char>((bytes[0] & 0x3f) | 0x40);
  std::unique_ptr<BIGNUM, Deleter<BN_free>> number(
      BN_bin2bn(reinterpret_cast<const unsigned char*>(bytes.data()), 16, nullptr));
  return BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(certificate)) != nullptr;
}

bool add_extension(X509* certificate, X509* issuer, int nid, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  X509V3_set_ctx_nodb(&context);
  ExtensionPtr extension(X509V3_EXT_conf_nid(nullptr, &context, nid, value.c_str()));
  return extension && X509_add_ext(certificate, extension.get(), -1) == 1;
}

// Writes a list for OpenSSL's parser of extensions.
std::string listed(std::initializer_list<std::pair<bool, const char*>> words) {
  std::string list;
  for (const auto& [wanted, word] : words)
    if (wanted) (list += list.empty() ? "" : ",") += word;
  return list;
}

// `key_uses` and `uses` are the values of keyUsage and extendedKeyUsage; empty: none.
bool add_leaf_extensions(X509* leaf, X509* issuer, const std::string& key_uses,
                         const std::string& uses, const ServerNames& names) {
  bool good = add_extension(leaf, issuer, NID_basic_constraints, "critical,CA:FALSE") &&
              add_extension(leaf, issuer, NID_authority_key_identifier, "keyid");
  if (good && !key_uses.empty())
    good = add_extension(leaf, issuer, NID_key_usage, "critical," + key_uses);
  if (good && !uses.empty()) good = add_extension(leaf, issuer, NID_ext_key_usage, uses);
  ExtensionPtr alternative = alternative_names(names);
  return good && (!alternative || X509_add_ext(leaf, alternative.get(), -1) == 1);
}

}  // namespace

Result<Authority> Authority::create(std::string_view common_name, WallTime now) {
  SHOAL_ASSIGN(PrivateKey key, PrivateKey::generate());
  return create(common_name, std::move(key), now);
}

Result<Authority> Authority::create(std::string_view common_name, PrivateKey key, WallTime now) {
  CertificatePtr made(X509_new());
  X509* root = made.get();
  bool good =
      X509_set_version(root, X509_VERSION_3) && set_serial(root) &&
      set_validity(root, now - authority_backdate, now + authority_life) &&
      set_subject(X509_get_subject_name(root), common_name, {}) &&
      X509_set_issuer_name(root, X509_get_subject_name(root)) &&
      X509_set_pubkey(root, key.impl().key.get()) &&
      add_extension(root, root, NID_basic_constraints, "critical,CA:TRUE") &&
      add_extension(root, root, NID_key_usage, "critical,digitalSignature,keyCertSign,cRLSign") &&
      add_extension(root, root, NID_subject_key_identifier, "hash") &&
      X509_sign(root, key.impl().key.get(), EVP_sha256()) > 0;
  if (!good) return openssl_error(Code::internal, "making a certificate authority");
  Certificate certificate(
      std::make_shared<const Certificate::Impl>(Certificate::Impl{std::move(made)}));
  return Authority(std::move(certificate), std::move(key));
}

Result<Authority> Authority::from_pem(std::string_view certificate_pem, std::string_view key_pem) {
  SHOAL_ASSIGN(Certificate certificate, Certificate::from_pem(certificate_pem));
  SHOAL_ASSIGN(PrivateKey key, PrivateKey::from_pem(key_pem));
  if (!(certificate.public_key() == key.public_key())) {
    return Status(Code::bad_request, "the key does not belong to the certificate authority");
  }
  return Authority(std::move(certificate), std::move(key));
}

Result<std::string> Authority::sign(const LeafRequest& request, const PublicKey& key,
                                    WallTime now) const {
  SHOAL_TRY(check_subject(request));
  X509* issuer = certificate_.impl().certificate.get();
  CertificatePtr made(X509_new());
  X509* leaf = made.get();
  // A certificate must not outlive that of its CA, because some clients verify the whole chain at
  // the end of its validity.
  WallTime until = std::min(now + request.life, certificate_.not_after());
  bool good =
      X509_set_version(leaf, X509_VERSION_3) && set_serial(leaf) &&
      set_validity(leaf, now - backdate, until) &&
      set_subject(X509_get_subject_name(leaf), request.common_name, request.organizations) &&
      X509_set_issuer_name(leaf, X509_get_subject_name(issuer)) &&
      X509_set_pubkey(leaf, key.impl().key.get()) &&
      add_leaf_extensions(leaf, issuer, "digitalSignature",
                          listed({{request.server, "serverAuth"}, {request.client, "clientAuth"}}),
                          request.names) &&
      X509_sign(leaf, key_.impl().key.get(), EVP_sha256()) > 0;
  if (!good) return openssl_error(Code::internal, "issuing a certificate");
  return Certificate(std::make_shared<const Certificate::Impl>(Certificate::Impl{std::move(made)}))
      .to_pem();
}

Result<std::string> Authority::sign_request(const SigningOrder& order) const {
  SHOAL_ASSIGN(const SigningRequest read, parse_signing_request(order.request_pem));
  if (read.common_name != order.common_name || read.organizations != order.organizations)
    return Status(Code::bad_request, "the subject of the request is ambiguous");
  const SigningRequestPtr request = read_request(order.request_pem);
  X509* issuer = certificate_.impl().certificate.get();
  CertificatePtr made(X509_new());
  X509* leaf = made.get();
  const bool good =
      X509_set_version(leaf, X509_VERSION_3) && set_serial(leaf) &&
      set_validity(leaf, order.not_before, std::min(order.not_after, certificate_.not_after())) &&
      X509_set_subject_name(leaf, X509_REQ_get_subject_name(request.get())) &&
      X509_set_issuer_name(leaf, X509_get_subject_name(issuer)) &&
      X509_set_pubkey(leaf, read.public_key.impl().key.get()) &&
      add_leaf_extensions(leaf, issuer,
                          listed({{order.digital_signature, "digitalSignature"},
                                  {order.key_encipherment, "keyEncipherment"}}),
                          listed({{order.server, "serverAuth"}, {order.client, "clientAuth"}}),
                          order.names) &&
      X509_sign(leaf, key_.impl().key.get(), EVP_sha256()) > 0;
  if (!good) return openssl_error(Code::bad_request, "issuing a certificate");
  return Certificate(std::make_shared<const Certificate::Impl>(Certificate::Impl{std::move(made)}))
      .to_pem();
}

Result<KeyPair> Authority::issue(const LeafRequest& request, WallTime now) const {
  SHOAL_ASSIGN(PrivateKey key, PrivateKey::generate());
  SHOAL_ASSIGN(std::string certificate, sign(request, key.public_key(), now));
  // Not PKCS #8: the Java client fabric8 takes every "BEGIN PRIVATE KEY" for an RSA key.
  const BioPtr pem(BIO_new(BIO_s_secmem()));
  if (!PEM_write_bio_PrivateKey_traditional(pem.get(), key.impl().key.get(), nullptr, nullptr, 0,
                                            nullptr, nullptr))
    return openssl_error(Code::internal, "writing a key");
  return KeyPair{std::move(certificate), bio_text(pem.get())};
}

Result<KeyPair> Authority::issue_server(std::string_view common_name, ServerNames names,
                                        WallTime now, Duration life) const {
  LeafRequest request{.common_name = std::string(common_name),
                      .names = std::move(names),
                      .server = true,
                      .life = life};
  return issue(request, now);
}

Result<KeyPair> Authority::issue_client(std::string_view user, std::vector<std::string> groups,
                                        WallTime now, Duration life) const {
  LeafRequest request{.common_name = std::string(user),
                      .organizations = std::move(groups),
                      .client = true,
                      .life = life};
  return issue(request, now);
}

}  // namespace shoal::tls
