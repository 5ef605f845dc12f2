#pragma once
// Decides which nodes have a replica, and which are edge nodes. Pure.
//
// - A node that joins gets a replica, unless it asks for none or there are replicas_max already.
// - An edge node gets a replica if there are fewer than replicas_max.
// - If too few replicas are alive to provide all voters, a dead one swaps roles with an edge node.
// - Nodes that join at the same time can exceed replicas_max. The surplus becomes edge nodes.

#include <set>

#include "actors/cluster/rules/member.hpp"
#include "storage/raft/types.hpp"

namespace shoal::cluster {

// Sets the role of a node that joins, or that returns with a new log.
Member with_joining_role(Member joining, const Members& known);
// Sets the role that `known` contains for this member, if any. An edge-only node stays one.
Member with_known_role(Member self, const Members& known);

struct RoleChange {
  NodeName to_replica;  // may be empty
  NodeName to_edge;     // may be empty; never a voter
  bool empty() const { return to_replica.empty() && to_edge.empty(); }
  bool is_swap() const { return !to_replica.empty() && !to_edge.empty(); }
  bool operator==(const RoleChange&) const = default;
};
// The leader calls this when decide_membership() has nothing to change.
RoleChange decide_edge_roles(const Members& members, const raft::Membership& group);

// Returns the replica among `candidates` that an edge node follows, or "" if there is none. Prefers
// live replicas, and then those in the node's zone. Edge nodes spread evenly over equal replicas.
NodeName choose_upstream(const Members& members, const Member& self,
                         const std::set<NodeName>& candidates);

}  // namespace shoal::cluster
