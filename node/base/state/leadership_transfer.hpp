#pragma once
// Transfers leadership before a leader stops, so that nobody has to wait for an election timeout.

#include <optional>

#include "schema/actor/ref.hpp"
#include "storage/raft/raft.hpp"
#include "storage/replica/raft_actor.hpp"

namespace shoal::node {

// Returns the voter with the most complete log among those heard from recently. Returns nothing if
// there is none or if this member is not the leader. Pure.
std::optional<MemberId> next_leader(const raft::RaftStatus& status);

// Transfers leadership and waits until another leader is known, at most for `timeout`. Does
// nothing if this node is not the leader. Blocks.
void transfer_leadership(const Ref<replica::RaftActor::Mail>& raft,
                         const replica::Leadership& leadership, MemberId self, Duration timeout);

}  // namespace shoal::node
