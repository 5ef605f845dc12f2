#pragma once
// The shard of an external controller runs on the node that its active replica is connected to. The
// record of the shard's epoch names this node, the *holder*. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "storage/log/transaction.hpp"
#include "storage/store/snapshot.hpp"

namespace shoal::sessions {

// Whether the node is a member that is neither dead nor stalled.
bool is_fit(const store::Snapshot& state, const NodeName& node);

// A fit node may take a shard that is free or whose holder is not fit, and may keep its own.
bool may_host(const store::Snapshot& state, std::string_view shard, const NodeName& node);

// Frees the shard and fences its writes. It is refused if the epoch has been raised meanwhile.
log::Record release_shard(const store::Snapshot& state, const std::string& shard);

// Returns the API URLs of some other fit nodes.
std::vector<std::string> other_servers(const store::Snapshot& state, const NodeName& node);

}  // namespace shoal::sessions
