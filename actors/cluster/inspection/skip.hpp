#pragma once
// Asks all replicas for their positions, and handles an operator's request to skip an entry. Thread
// safe. For this folder only.

#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/rules/replica_position.hpp"

namespace shoal::cluster {

// Returns the positions of the replicas that answer within view_deadline, starting with this node.
void ask_positions(const ClusterContextPtr& cluster,
                   std::function<void(std::vector<ReplicaPosition>)> done);

// Answers PeerFrame::skip. The answer is empty if this replica has already skipped the entry. It
// contains one byte if the leader was asked to skip it; the client may then ask again. An error
// says why the entry cannot be skipped.
void serve_skip(const ClusterContextPtr& cluster, const Bytes& request, Reply<Bytes> reply);

}  // namespace shoal::cluster
