#pragma once
// Collects information from all nodes over the links, for at most one second, and creates the
// documents that the API serves. Thread safe. For this folder only.

#include "actors/cluster/context/cluster_context.hpp"

namespace shoal::cluster {

inline constexpr Duration view_deadline = std::chrono::seconds(1);

void list_peers(const CorePtr& core, Reply<std::string> reply);
void list_actors(const CorePtr& core, Reply<std::string> reply);
void ask_usage(const CorePtr& core, const Bytes& question, Reply<std::vector<Bytes>> reply);
void kill_actor(const CorePtr& core, const std::string& name, Reply<Done> reply);

// The state of Raft on this node. Works without a leader because no other node is asked.
void raft_status(const CorePtr& core, Reply<std::string> reply);
void list_raft(const CorePtr& core, Reply<std::string> reply);

// This node's answers to the requests of others.
Bytes local_status(const Core& core);
Bytes local_tree(const Core& core);
void answer_usage(const CorePtr& core, const NodeName& from, const Frame& request);

}  // namespace shoal::cluster
