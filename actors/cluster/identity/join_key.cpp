#include "actors/cluster/identity/join_key.hpp"

#include "actors/net/tls/token.hpp"
#include "schema/base/sha256.hpp"

namespace shoal::cluster {
namespace {

std::string certified_text(const std::string& cluster, const KeyPin& pin) {
  return "shoal member of " + cluster + " " + pin;
}

std::string endorsed_text(const std::string& cluster, const std::string& issuer) {
  return "shoal join key of " + cluster + " " + issuer;
}

Result<tls::PrivateKey> endorsing_key(const PreparedToken& token) {
  return tls::PrivateKey::derive(token.seed, "shoal prepared token");
}

bool is_signed(const std::string& key_der, const std::string& text, const std::string& signature) {
  const auto key = tls::PublicKey::from_der(key_der);
  return key.ok() && key->verify(text, signature);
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

Result<std::pair<JoinToken, PreparedToken>> prepare_token(JoinRole role, WallTime expires) {
  expires = std::chrono::ceil<std::chrono::seconds>(expires);
  const std::string secret = tls::random_token(token_secret_length);
  const PreparedToken prepared{expires, tls::random_token(token_id_length), sha256_hex(secret),
                               role, tls::random_token(prepared_seed_length)};
  SHOAL_ASSIGN(const auto key, endorsing_key(prepared));
  const JoinToken token{
      "",     prepared.id, secret, sha256_hex(key.public_key().to_der()), role == JoinRole::witness,
      expires};
  return std::pair(token, prepared);
}

Result<Endorsement> endorse(const PreparedToken& token, const std::string& cluster,
                            const std::string& issuer) {
  SHOAL_ASSIGN(const auto key, endorsing_key(token));
  SHOAL_ASSIGN(auto signature, key.sign(endorsed_text(cluster, issuer)));
  return Endorsement{key.public_key().to_der(), std::move(signature)};
}

bool is_certified(const Introduction& introduction, const JoinToken& token) {
  if (introduction.pin.size() != pin_bytes) return false;
  const bool is_open = token.prepared_until && token.cluster.empty();
  const std::string& cluster = is_open ? introduction.cluster : token.cluster;
  const std::string issuer = sha256_hex(introduction.join_key);
  const auto& [key, signature] = introduction.endorsement;
  const bool is_trusted = token.prepared_until
                              ? sha256_hex(key) == token.issuer &&
                                    is_signed(key, endorsed_text(cluster, issuer), signature)
                              : issuer == token.issuer;
  return is_trusted && is_signed(introduction.join_key, certified_text(cluster, introduction.pin),
                                 introduction.signature);
}

}  // namespace shoal::cluster
