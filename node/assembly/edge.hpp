#pragma once
// The steps in the life of a process that concern only edge nodes (docs/reference/edge-nodes.md).

#include "actors/cluster/context/cluster.hpp"

namespace shoal::node {

inline constexpr Duration first_state_timeout = std::chrono::minutes(10);

// Blocks until a replica has sent its state. Call this before the node's actors run: with an empty
// state they would remove the rules of all Services and answer that objects do not exist. Returns
// unavailable after first_state_timeout, or if the process is asked to stop.
Status fetch_first_state(const NodeName& node, cluster::Cluster& cluster,
                         const store::Store& store);

// Ends the process, so that the guard starts it in its new role. Pods keep running.
[[noreturn]] void restart_in_role(bool edge);

}  // namespace shoal::node
