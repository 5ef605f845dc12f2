#pragma once
// The messages for joining a cluster, and the rule for who may join. Decoding accepts any input and
// returns an error if it is malformed. Pure. These values contain secrets, so never log them.

#include <string>
#include <vector>

#include "actors/cluster/rules/join_token.hpp"

namespace shoal::cluster {

// The installer sees a refused join only in the log of shoald, and recognizes it by these words.
inline constexpr const char* name_is_taken = "belongs to another node";

struct JoinRequest {
  std::string token_id;  // "": a member that lost its log rejoins and is identified by its key
  std::string secret;
  Member member;
  ClusterEpoch epoch{};             // for asks_membership; 0: the sender has no state
  bool wants_introduction = false;  // only a question; with the secret, also for the settings
  bool asks_membership = false;     // only a question, see judge_cluster_epoch and judge_removal
};
Bytes encode(const JoinRequest& request);
[[nodiscard]] Result<JoinRequest> decode_join_request(const Bytes& bytes);

// The answer to wants_introduction: the proof that the key `pin` is that of a member. A witness
// cannot prove this, and names other members instead.
struct Introduction {
  std::string join_key;  // public, DER
  KeyPin pin;
  std::string signature;
  std::vector<PeerAddress> others;  // without names; at most introduced_others_max
  // For a prepared token, which knows neither the cluster nor its join key.
  std::string cluster = {};
  Endorsement endorsement = {};
  // NAME=VALUE, only for a question with the token's secret. 0.1.0 does not set `tells_settings`.
  bool tells_settings = false;
  std::vector<std::string> settings = {};
};
inline constexpr size_t introduced_others_max = 9;
Bytes encode(const Introduction& introduction);
[[nodiscard]] Result<Introduction> decode_introduction(const Bytes& bytes);

// Decides whether the sender of a request may join, given the hash of its secret. `pin` is the key
// of its connection. Returns the member record to write, also for a repeated request. The token
// limits the role of a new member, and an existing member keeps its role. Errors:
//
//   unauthorized    the token is wrong or has expired
//   already_exists  the name belongs to another key
//   unavailable     a new worker must wait until all replicas support workers
//   conflict        the key, the id or a worker's address belongs to another name
//   forbidden       the request names another key or a role that its sender may not have, or
//                   its program does not support the cluster's feature level
[[nodiscard]] Result<Member> admit(const store::Snapshot& snapshot, const JoinRequest& request,
                                   const KeyPin& pin, const std::string& secret_hash,
                                   const TokenValidity& validity, uint32_t simulated_nodes_max = 0);

// Answers a node that asks whether its cluster epoch is still valid. Returns gone if a newer one
// was started without it. Nodes that belong to the new epoch know it from the state they received.
[[nodiscard]] Status judge_cluster_epoch(const store::Snapshot& snapshot,
                                         const JoinRequest& request);

// Returns gone if the node that asks is no member. This is final only if `snapshot` is current.
[[nodiscard]] Status judge_removal(const store::Snapshot& snapshot, const JoinRequest& request);

struct JoinAnswer {
  std::string cluster;
  std::string ca_certificate_pem;
  std::string ca_key_pem;
  std::string service_account_key_pem;
  std::string data_key;
  Members members;
  std::string rotated_keys = {};
  std::string issuer = {};
};
Bytes encode(const JoinAnswer& answer);
[[nodiscard]] Result<JoinAnswer> decode_join_answer(const Bytes& bytes);

}  // namespace shoal::cluster
