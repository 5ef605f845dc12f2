#pragma once
// Collects information from all nodes over the links, for at most one second, and creates the
// documents that the API serves. Thread safe. For this folder only.

#include "actors/cluster/context/cluster_context.hpp"

namespace shoal::cluster {

inline constexpr Duration view_deadline = std::chrono::seconds(1);

void list_peers(const ClusterContextPtr& cluster, Reply<std::string> reply);
void list_actors(const ClusterContextPtr& cluster, const std::string& under,
                 Reply<std::string> reply);
void ask_usage(const ClusterContextPtr& cluster, const usage::Namespaces& namespaces,
               Reply<usage::Samples> reply);
void kill_actor(const ClusterContextPtr& cluster, const std::string& name, Reply<Done> reply);
void read_journals(const ClusterContextPtr& cluster, const std::string& namespace_,
                   std::function<void(std::map<NodeName, journal::Page>)> done);
void poll_trace(const ClusterContextPtr& cluster, tap::Poll poll, Reply<tap::Page> reply);

// The state of Raft on this node. Works without a leader because no other node is asked.
void report_raft(const ClusterContextPtr& cluster, Reply<RaftReport> reply);
void raft_status(const ClusterContextPtr& cluster, Reply<std::string> reply);
void list_raft(const ClusterContextPtr& cluster, Reply<std::string> reply);

// Answers an Inspection from another node.
void answer_inspection(const ClusterContextPtr& cluster, const Inspection& inspection);

}  // namespace shoal::cluster
