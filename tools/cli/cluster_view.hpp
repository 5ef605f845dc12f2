#pragma once
// Prints a cluster as JSON or as tables: what the cluster believes about its members, and for a
// local cluster also the processes of its nodes. `peers` is empty if no node answers.

#include <span>
#include <string>

#include "tools/machines/local/cluster.hpp"

namespace shoal::cli {

using Peers = std::span<const client::Peer>;

// {"kubeconfig":..,"nodes":[{"name":..,"api":..,"pid":..,"guard_pid":..,"leader":..,"role":..,
// "health":..,"controllers":[..]}]}
std::string cluster_json(const local::ClusterRecord& record, Peers peers);
std::string cluster_table(const local::ClusterRecord& record, Peers peers);

// The same for a cluster that is not local, without the fields about processes.
std::string members_json(Peers peers);
std::string members_table(Peers peers);

// Returns a line that names a worker to promote, if the cluster has too few working replicas to
// survive the loss of one. Otherwise returns "".
std::string promotion_advice(Peers peers);

// Lists the controllers of each node, after an empty line. Empty if there are none.
std::string controllers_table(Peers peers);

}  // namespace shoal::cli
