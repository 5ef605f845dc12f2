#pragma once
// Prints a cluster as JSON or as a table.

#include <string>

#include "tools/local_cluster/api.hpp"
#include "tools/local_cluster/cluster.hpp"

namespace shoal::cli {

// {"kubeconfig":..,"nodes":[{"name":..,"api":..,"pid":..,"guard_pid":..,"leader":..,"role":..}]}
std::string cluster_json(const local::ClusterRecord& record, const local::Roles& roles);
std::string cluster_table(const local::ClusterRecord& record, const local::Roles& roles);

// The same for a cluster that is not local, without the fields about processes.
std::string members_json(const std::vector<local::Peer>& peers);
std::string members_table(const std::vector<local::Peer>& peers);

}  // namespace shoal::cli
