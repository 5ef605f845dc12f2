#pragma once
// The network of a local cluster, for root. The switch namespace contains a bridge. Each node has
// its own namespace, which is connected to the bridge by a veth pair, and its own range of pod
// addresses. Every namespace has routes to all ranges. Uses ip from iproute2.

#include <string>

#include "schema/base/result.hpp"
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

// The nodes of a local cluster have addresses that exist only in its network namespaces. From the
// host, packets to them would follow the default route and leave the machine. Call check_route() or
// reach() before you connect to an address that a user or a file has named.

// Returns unavailable if a local cluster could have this address, and the calling thread has only
// the default route to it.
Status check_route(const std::string& host);

// If a node of a local cluster has this address, moves the calling thread into the network of that
// node. Otherwise, the same as check_route().
Status reach(const std::string& host);

// `table` has the format of /proc/net/route. The default route does not count. Pure.
bool has_specific_route(const std::string& table, uint32_t address);

}  // namespace shoal::local
