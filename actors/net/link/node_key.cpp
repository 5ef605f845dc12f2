#include "actors/net/link/node_key.hpp"

#include "actors/net/tls/authority.hpp"
#include "schema/base/files.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"

namespace shoal::link {
namespace {

Result<KeyPin> pin_of_pem(const std::string& pem) {
  const auto certificate = tls::Certificate::from_pem(pem);
  if (!certificate.ok()) return Status(Code::internal, "the node's certificate cannot be read");
  return link::pin_of(*certificate);
}

}  // namespace

KeyPin pin_of(const tls::Certificate& certificate) {
  const auto digest = sha256(certificate.public_key().to_der());
  return {digest.begin(), digest.end()};
}

Result<NodeKey> make_node_key() {
  // Nobody checks the issuer or the dates. With a date in the past, every test proves that.
  const WallTime long_ago = wall_from_unix_ns(1'000'000'000'000'000'000);
  SHOAL_ASSIGN(const auto issuer, tls::Authority::create("nobody", long_ago));
  SHOAL_ASSIGN(const auto pair, issuer.issue_client("shoal node", {}, long_ago));
  SHOAL_ASSIGN(const KeyPin pin, pin_of_pem(pair.certificate_pem));
  return NodeKey{pair.key_pem, pair.certificate_pem, pin};
}

Result<NodeKey> load_or_make_node_key(const std::string& directory) {
  std::string key_path = directory + "/node.key";
  std::string cert_path = directory + "/node.crt";
  NodeKey key{read_file(key_path), read_file(cert_path), {}};
  if (!key.private_pem.empty() && !key.certificate_pem.empty()) {
    SHOAL_ASSIGN(key.pin, pin_of_pem(key.certificate_pem));
    return key;
  }
  // The certificate is written first, so a key without a certificate means that the file was
  // deleted.
  if (!key.private_pem.empty()) return Status(Code::internal, cert_path + " is missing");
  SHOAL_ASSIGN(key, make_node_key());
  SHOAL_TRY(write_private_file(cert_path, key.certificate_pem));
  SHOAL_TRY(write_private_file(key_path, key.private_pem));
  return key;
}

std::string pin_text(const KeyPin& pin) {
  return to_hex(pin);
}

}  // namespace shoal::link
