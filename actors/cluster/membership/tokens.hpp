#pragma once
// Creates, imports, lists and revokes join tokens. Every replica can do this. Thread safe.
// For this folder only.

#include "actors/cluster/admin/admin.capnp.hpp"
#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/identity/join_key.hpp"

namespace shoal::cluster {

// Take the snapshot of the state before these calls: the key is then at least as new as the state.
[[nodiscard]] Result<JoinKey> join_key_of(const ClusterContext& cluster);
[[nodiscard]] Result<TokenValidity> token_validity(const ClusterContext& cluster);

// Creates a token and stores its hash. Answers with its text, which is a secret.
void make_token(const ClusterContextPtr& cluster, Duration lifetime, JoinRole role,
                Reply<std::string> reply);

// These answer the requests of `shoal token`, when this replica has caught up with the leader.
void serve_tokens(const ClusterContextPtr& cluster, const CreateToken& request);
void serve_tokens(const ClusterContextPtr& cluster, const ImportToken& request);
void serve_tokens(const ClusterContextPtr& cluster, const ListTokens& request);
void serve_tokens(const ClusterContextPtr& cluster, const RevokeToken& request);

}  // namespace shoal::cluster
