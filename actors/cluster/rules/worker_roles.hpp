#pragma once
// Decides which nodes have a replica, and which are workers. Pure.
//
// - A node that joins gets a replica, unless it asks for none or there are replicas_max already.
// - A worker gets a replica if there are fewer than replicas_max.
// - If too few replicas are alive to provide all voters, a dead one swaps roles with a worker.
// - Nodes that join at the same time can exceed replicas_max. The surplus becomes workers.

#include <set>

#include "actors/cluster/rules/member.hpp"
#include "storage/raft/types.hpp"

namespace shoal::cluster {

// Sets the role of a node that joins, or that returns with a new log.
Member with_joining_role(Member joining, const Members& known);
// Sets the role that `known` contains for this member, if any. An worker-only node stays one.
Member with_known_role(Member self, const Members& known);

struct RoleChange {
  NodeName to_replica;  // may be empty
  NodeName to_worker;     // may be empty; never a voter
  bool empty() const { return to_replica.empty() && to_worker.empty(); }
  bool is_swap() const { return !to_replica.empty() && !to_worker.empty(); }
  bool operator==(const RoleChange&) const = default;
};
// The leader calls this when decide_membership() has nothing to change.
RoleChange decide_worker_roles(const Members& members, const raft::Membership& group);

// Returns the replica among `candidates` that a worker follows, or "" if there is none. Prefers
// live replicas, and then those in the node's zone. Workers spread evenly over equal replicas.
NodeName choose_upstream(const Members& members, const Member& self,
                         const std::set<NodeName>& candidates);

}  // namespace shoal::cluster
