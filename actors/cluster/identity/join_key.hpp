#pragma once
// JoinKey lets a member prove to a new node that it belongs to the cluster. It is derived from the
// newest data key, so every replica has it, whenever it joined, and it changes when keys are
// rotated. A worker knows only issuer(), with which it checks a proof. Immutable, thread safe.

#include "actors/cluster/rules/join.hpp"
#include "actors/net/tls/key.hpp"

namespace shoal::cluster {

class JoinKey {
 public:
  [[nodiscard]] static Result<JoinKey> of(std::string_view data_key);
  // The hash of the public key, as tokens contain it.
  std::string issuer() const;
  // Certifies that the key `pin` is that of a member.
  [[nodiscard]] Result<Introduction> introduce(const std::string& cluster, const KeyPin& pin) const;

 private:
  explicit JoinKey(tls::PrivateKey key) : key_(std::move(key)) {}
  tls::PrivateKey key_;
};

// Makes a token without a cluster, and the half of it that a cluster imports later.
[[nodiscard]] Result<std::pair<JoinToken, PreparedToken>> prepare_token(JoinRole role,
                                                                        WallTime expires);
// `issuer` is that of the cluster's join key.
[[nodiscard]] Result<Endorsement> endorse(const PreparedToken& token, const std::string& cluster,
                                          const std::string& issuer);

// Whether the join key that issued the token has certified introduction.pin. For a prepared token,
// that is the join key which the token's own key has endorsed.
bool is_certified(const Introduction& introduction, const JoinToken& token);

}  // namespace shoal::cluster
