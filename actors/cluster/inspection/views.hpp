#pragma once
// Collects information from all nodes over the links, for at most one second, and creates the
// documents that the API serves. Thread safe. For this folder only.

#include "actors/cluster/context/cluster_context.hpp"

namespace shoal::cluster {

inline constexpr Duration view_deadline = std::chrono::seconds(1);

void list_peers(const ClusterContextPtr& cluster, Reply<std::string> reply);
void list_actors(const ClusterContextPtr& cluster, Reply<std::string> reply);
void ask_usage(const ClusterContextPtr& cluster, const Bytes& question,
               Reply<std::vector<Bytes>> reply);
void kill_actor(const ClusterContextPtr& cluster, const std::string& name, Reply<Done> reply);

// The state of Raft on this node. Works without a leader because no other node is asked.
void raft_status(const ClusterContextPtr& cluster, Reply<std::string> reply);
void list_raft(const ClusterContextPtr& cluster, Reply<std::string> reply);

// This node's answers to the requests of others.
Bytes local_status(const ClusterContext& cluster);
Bytes local_tree(const ClusterContext& cluster);
void answer_usage(const ClusterContextPtr& cluster, const NodeName& from, const Frame& request);

}  // namespace shoal::cluster
