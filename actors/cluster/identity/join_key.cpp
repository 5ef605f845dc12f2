#include "actors/cluster/identity/join_key.hpp"

#include "schema/base/sha256.hpp"

namespace shoal::cluster {
namespace {

std::string certified_text(const std::string& cluster, const KeyPin& pin) {
  return "shoal member of " + cluster + " " + pin;
}

}  // namespace

Result<JoinKey> JoinKey::of(std::string_view data_key) {
  SHOAL_ASSIGN(auto key, tls::PrivateKey::derive(data_key, "shoal join key"));
  return JoinKey(std::move(key));
}

std::string JoinKey::issuer() const {
  return sha256_hex(key_.public_key().to_der());
}

Result<Introduction> JoinKey::introduce(const std::string& cluster, const KeyPin& pin) const {
  SHOAL_ASSIGN(auto signature, key_.sign(certified_text(cluster, pin)));
  return Introduction{key_.public_key().to_der(), pin, std::move(signature), {}};
}

bool is_certified(const Introduction& introduction, const JoinToken& token) {
  if (introduction.pin.size() != pin_bytes) return false;
  if (sha256_hex(introduction.join_key) != token.issuer) return false;
  const auto key = tls::PublicKey::from_der(introduction.join_key);
  return key.ok() &&
         key->verify(certified_text(token.cluster, introduction.pin), introduction.signature);
}

}  // namespace shoal::cluster
