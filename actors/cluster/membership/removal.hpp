#pragma once
// Removes a member permanently. Thread safe. For this folder only.

#include "actors/cluster/context/cluster_context.hpp"

namespace shoal::cluster {

// `leaves`: the member is running and leaves voluntarily. `gone`: the member was declared dead. A
// member that is running must not be removed as `gone`, because it would continue to run pods that
// nobody knows of.
enum class Removal : uint8_t { leaves, gone };

// Deletes the member's record and the outcomes of its transactions, and releases its range of pod
// addresses. MembersActor then removes the member from the Raft group. Returns not_found if there
// is no such member, and conflict if it is the last one or, with `gone`, not declared dead.
// Removing the only voter also returns conflict, but makes another replica the voter, so that a
// later request succeeds.
void remove_member(ClusterContext& cluster, const NodeName& node, Removal removal,
                   Reply<Done> reply);

}  // namespace shoal::cluster
