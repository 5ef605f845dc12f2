#pragma once
// ClusterKeys gives a node the current keys of its cluster, and everything that is derived from
// them. All results follow rotations of the keys. Thread safe.

#include <memory>
#include <string>

#include "actors/api/access/auth/tokens.hpp"
#include "actors/api/aggregator/front_proxy.hpp"
#include "actors/cluster/keys/node_keys.hpp"
#include "actors/net/tls/authority.hpp"
#include "node/base/state/state.hpp"
#include "node/options/options.hpp"

namespace shoal::identity {

class ClusterKeys {
 public:
  // Also lets the views of `state` decrypt Secrets. The arguments must outlive the result.
  static Result<std::unique_ptr<ClusterKeys>> open(const options::Options& options,
                                                   node::State& state);

  const std::shared_ptr<const keys::NodeKeys>& node_keys() const { return keys_; }
  // The certificate of the oldest authority that the node's files contained at its start.
  const std::string& first_authority_pem() const { return first_authority_pem_; }
  Result<tls::Authority> authority() const;  // the one that signs now
  std::string trusted_pem() const { return keys_->current()->trusted_pem(); }
  std::string data_key() const { return keys_->current()->data_keys.front(); }
  std::string rotated_keys() const;  // see cluster::Secrets
  const std::shared_ptr<const api::Tokens>& tokens() const { return tokens_; }
  const std::shared_ptr<aggregator::FrontProxy>& front_proxy() const { return front_proxy_; }

 private:
  ClusterKeys() = default;

  std::shared_ptr<const keys::NodeKeys> keys_;
  std::string first_authority_pem_;
  std::shared_ptr<const api::Tokens> tokens_;
  std::shared_ptr<aggregator::FrontProxy> front_proxy_;
};

// Signs certificates with the authority of the cluster. Every member has the key of the authority;
// the epoch of the controller's shard decides which one writes certificates.

using CurrentAuthority = std::function<Result<tls::Authority>()>;

// Returns a copy of `tokens` that can also sign certificates with the current authority.
std::shared_ptr<const api::Tokens> with_authority(const api::Tokens& tokens,
                                                  CurrentAuthority current);

}  // namespace shoal::identity
