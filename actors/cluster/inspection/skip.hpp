#pragma once
// Asks all replicas for their positions, and handles an operator's request to skip an entry. Thread
// safe. For this folder only.

#include "actors/cluster/admin/admin.capnp.hpp"
#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/rules/replica_position.hpp"

namespace shoal::cluster {

// Returns the positions of the replicas that answer within view_deadline, starting with this node.
void ask_positions(const ClusterContextPtr& cluster,
                   std::function<void(std::vector<ReplicaPosition>)> done);

void serve_skip(const ClusterContextPtr& cluster, const SkipEntry& request);

}  // namespace shoal::cluster
