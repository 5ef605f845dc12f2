#pragma once
// The messages for joining a cluster, and the token that an administrator copies to the new node.
// Decoding accepts any input and returns an error if it is malformed. Pure. These values contain
// secrets, so never log them.

#include <string>
#include <vector>

#include "actors/cluster/rules/member.hpp"

namespace shoal::cluster {

inline constexpr Duration join_token_life = std::chrono::hours(24);
inline constexpr size_t token_pins_max = 16;

// The text is "shoal-join-1.CLUSTER.ID.SECRET.PIN[,PIN]", with the pins in hexadecimal. The pins
// identify the members, so that the new node sends the secret to nobody else.
struct JoinToken {
  std::string cluster;
  std::string id;
  std::string secret;
  std::vector<KeyPin> pins;
  bool operator==(const JoinToken&) const = default;
};
std::string print_token(const JoinToken& token);
// Ignores spaces at the beginning and end.
[[nodiscard]] Result<JoinToken> parse_token(std::string_view text);

// The part of a token that is stored in the replicated state: shoal.dev/jointokens/ID.
struct StoredToken {
  std::string hash;  // the hash of the secret, hexadecimal
  WallTime expires{};
};
std::string token_key(std::string_view id);
Bytes encode(const StoredToken& token);
[[nodiscard]] Result<StoredToken> decode_stored_token(const Bytes& bytes);

struct JoinRequest {
  std::string token_id;  // "": a member that lost its log rejoins and is identified by its key
  std::string secret;
  Member member;
  ClusterEpoch epoch{};  // not 0: only a question, see judge_cluster_epoch
};
Bytes encode(const JoinRequest& request);
[[nodiscard]] Result<JoinRequest> decode_join_request(const Bytes& bytes);

// Whether this request lets its sender in, given the hash of the secret it brought; `pin` is the
// key the connection proved. Returns the member to be written, with its generation; also for one
// that asks again.
// unauthorized: a wrong or expired token.
// already_exists: the name belongs to another key. conflict: the key belongs to another name.
// forbidden: the request names another key, or its program is older than the cluster's level.
[[nodiscard]] Result<Member> admit(const store::Snapshot& snapshot, const JoinRequest& request,
                                   const KeyPin& pin, const std::string& secret_hash, WallTime now);

// Answers a node that asks whether its cluster epoch is still valid. Returns gone if a newer one
// was started without it. Nodes that belong to the new epoch know it from the state they received.
[[nodiscard]] Status judge_cluster_epoch(const store::Snapshot& snapshot,
                                         const JoinRequest& request);

struct JoinAnswer {
  std::string cluster;
  std::string ca_certificate_pem;
  std::string ca_key_pem;
  std::string service_account_key_pem;
  std::string data_key;
  Members members;
  std::string rotated_keys = {};
};
Bytes encode(const JoinAnswer& answer);
[[nodiscard]] Result<JoinAnswer> decode_join_answer(const Bytes& bytes);

}  // namespace shoal::cluster
