#pragma once
// Join tokens: the text that an administrator copies to a new machine, and what the replicated
// state stores about it. Decoding accepts any input and returns an error if it is malformed. Pure.
// Never log a JoinToken.

#include <optional>
#include <string>

#include "actors/cluster/rules/member.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::cluster {

inline constexpr Duration join_token_life = std::chrono::hours(24);  // the default
inline constexpr Duration join_token_life_max = std::chrono::hours(24 * 365);
inline constexpr size_t join_tokens_max = 1024;   // that are valid at the same time
inline constexpr size_t tokens_dropped_max = 64;  // in one transaction
inline constexpr size_t token_id_length = 8, token_secret_length = 40, prepared_seed_length = 64;
// The object that every rotation of keys changes (actors/cluster/keys).
inline constexpr std::string_view keys_record_key = "shoal.dev/keys/cluster";

// The role that a token allows. `node` includes the other two, which get no keys. A worker runs
// pods and a witness votes, so neither includes the other.
enum class JoinRole : uint8_t { node, worker, witness };
std::string_view join_role_name(JoinRole role);
std::optional<JoinRole> parse_join_role(std::string_view name);

// The text is "shoal-join-1.CLUSTER.ID.SECRET.ISSUER". The issuer is the hash of the cluster's join
// key (join_key.hpp). It lets the new node recognize any member before it sends the secret.
struct JoinToken {
  std::string cluster;
  std::string id;
  std::string secret;
  std::string issuer;
  // The text ends with ".witness", which tells `shoal join` what to set up. It grants nothing.
  bool for_witness = false;
  // Set for a prepared token, whose text is "shoal-join-2.EXPIRES.ID.SECRET.ISSUER". It names no
  // cluster, and its issuer is the hash of the key of its PreparedToken.
  std::optional<WallTime> prepared_until = {};
  bool operator==(const JoinToken&) const = default;
};
std::string print_token(const JoinToken& token);
// Ignores spaces at the beginning and end.
[[nodiscard]] Result<JoinToken> parse_token(std::string_view text);

// The cluster's half of a token that was made without a cluster (`shoal token prepare`). It admits
// no machine, but its holder can pose as the cluster to the holders of that token. Never log it.
// The text is "shoal-prepared-1.EXPIRES.ID.HASH.ROLE.SEED".
struct PreparedToken {
  WallTime expires{};  // in whole seconds
  std::string id;
  std::string hash;  // of the token's secret, hexadecimal
  JoinRole role = JoinRole::node;
  std::string seed;  // of the key that vouches for the cluster
  bool operator==(const PreparedToken&) const = default;
};
std::string print_prepared(const PreparedToken& token);
[[nodiscard]] Result<PreparedToken> parse_prepared(std::string_view line);

// With this, the key of a prepared token vouches for the join key of a cluster. It is no secret.
struct Endorsement {
  std::string key;        // public, DER; empty for other tokens
  std::string signature;  // of the cluster's id and the hash of its join key
};

// The object shoal.dev/jointokens/ID.
struct StoredToken {
  std::string hash;  // of the secret, hexadecimal
  WallTime expires{};
  std::string issuer;
  JoinRole role = JoinRole::node;
  std::string pin = {};  // if set, the token admits only the key with this pin; hexadecimal
  Endorsement endorsement = {};
};
std::string token_key(std::string_view id);
Bytes encode(const StoredToken& token);
[[nodiscard]] Result<StoredToken> decode_stored_token(const Bytes& bytes);

// A token is valid until it expires, is revoked, or the join key changes.
struct TokenValidity {
  std::string issuer;  // the hash of the current join key
  WallTime now{};
};
// Returns unauthorized if there is no valid token with this id.
[[nodiscard]] Result<StoredToken> valid_token(const store::Snapshot& state, std::string_view id,
                                              const TokenValidity& validity);
Status token_refused();
std::map<std::string, StoredToken> valid_tokens(const store::Snapshot& state,
                                                const TokenValidity& validity);  // by id

// Replaces a token that has the same id.
log::Transaction plan_token(const store::Snapshot& state, const std::string& id,
                            const StoredToken& token);
// Returns not_found if there is no such token.
[[nodiscard]] Result<log::Transaction> plan_revocation(const store::Snapshot& state,
                                                       std::string_view id);
// Deletes tokens that are no longer valid. Has no writes if there are none.
log::Transaction plan_token_cleanup(const store::Snapshot& state, const TokenValidity& validity);
// Refuses a transaction if the token was revoked or keys were rotated after `state`.
void require_token(log::Transaction& transaction, const store::Snapshot& state,
                   std::string_view id);

}  // namespace shoal::cluster
