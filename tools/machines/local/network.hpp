#pragma once
// The network of a local cluster, for root. The switch namespace contains a bridge. Each node has
// its own namespace, which is connected to the bridge by a veth pair, and its own range of pod
// addresses. Every namespace has routes to all ranges. Uses ip from iproute2.

#include "tools/machines/local/plan.hpp"

namespace shoal::local {

bool network_exists(const std::string& name);
Status make_networks(const ClusterPlan& plan);
// Removes all namespaces of the plan. Missing ones are ignored.
Status remove_networks(const ClusterPlan& plan);

// Moves the calling thread into a network namespace with a name as in `ip netns`. Do not use `ip
// netns exec` instead: it hides the cgroup mounts from the programs it starts.
Status enter_network(const std::string& name);

// Called in the child process that will become a node. Creates a private mount namespace with its
// own /run/netns and enables forwarding between network links.
Status prepare_node_view();

}  // namespace shoal::local
