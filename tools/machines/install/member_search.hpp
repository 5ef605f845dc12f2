#pragma once
// Finds the member through which a machine joins. The functions block.

#include "actors/cluster/identity/ask_to_join.hpp"
#include "tools/machines/install/progress.hpp"

namespace shoal::install {

// Returns the IPv4 addresses of a member whose host may be a DNS name. The error is `unavailable`.
Result<std::vector<PeerAddress>> resolve_member(const PeerAddress& member);

// Asks all addresses of the members in turn, until one accepts the token. It resolves the names in
// each round, because they may not exist yet. It fails at once if every address refuses for good.
Result<cluster::Welcome> await_member(const std::vector<PeerAddress>& members,
                                      const cluster::JoinToken& token, Duration timeout,
                                      const ProgressCallback& say);

}  // namespace shoal::install
