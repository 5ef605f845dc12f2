#pragma once
// Reduces the answers of a worker or a witness to facts about that member, before a replica uses
// them or shows them. Its role is that of its record. Pure.

#include "actors/cluster/rules/member.hpp"
#include "actors/cluster/rules/peer_messages.hpp"

namespace shoal::cluster {

// Returns the size limit of an answer. A larger answer is not decoded, because that would delay the
// other links.
size_t answer_bytes_max(const Member& worker);
inline constexpr size_t error_bytes_max = 4096;

// `state` is that of the replica.
void confine(NodeStatus& answer, const Member& sender, const store::Snapshot& state);
void confine(RaftReport& answer, const Member& sender, const store::Snapshot& state);
void confine(std::vector<ActorRow>& answer, const Member& sender, const store::Snapshot& state);
void confine(usage::Samples& answer, const Member& sender, const store::Snapshot& state);
void confine(tap::Page& answer, const Member& sender, const store::Snapshot& state);
void confine(journal::Page& answer, const Member& sender, const store::Snapshot& state);
// The reader of faults checks their node (node/operations/chaos/api/ask_nodes.cpp).
inline void confine(std::vector<std::string>&, const Member&, const store::Snapshot&) {}
inline void confine(Done&, const Member&, const store::Snapshot&) {}

}  // namespace shoal::cluster
