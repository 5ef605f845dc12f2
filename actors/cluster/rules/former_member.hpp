#pragma once
// Recognizes the name of a member that was removed, or lost in a restore or a recovery. Pure.
// Controllers use it too, without linking this folder.

#include "actors/cluster/rules/member.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::cluster {

// Every member opens an origin before it writes its Node, and the record of that origin outlives
// the member. A member whose record cannot be decoded is still a member.
inline bool is_former_member(const store::Snapshot& state, const NodeName& name) {
  return !state.get(std::string(members_prefix) + name) &&
         state.origin_instance(log::node_origin(name)) > 0;
}

}  // namespace shoal::cluster
