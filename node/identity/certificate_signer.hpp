#pragma once
// Signs certificates with the authority of the cluster. Every member has the key of the authority;
// the epoch of the controller's shard decides which one writes certificates.

#include <memory>
#include <string>

#include "actors/api/access/auth/tokens.hpp"
#include "actors/net/tls/authority.hpp"

namespace shoal::node {

using CurrentAuthority = std::function<Result<tls::Authority>()>;

// Returns a copy of `tokens` that can also sign certificates with the current authority.
std::shared_ptr<const api::Tokens> with_authority(const api::Tokens& tokens,
                                                  CurrentAuthority current);

}  // namespace shoal::node
