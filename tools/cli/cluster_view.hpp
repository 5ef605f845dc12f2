#pragma once
// Prints a local cluster as JSON or as a table.

#include <string>

#include "tools/local_cluster/cluster.hpp"

namespace shoal::cli {

// {"kubeconfig":..,"nodes":[{"name":..,"api":..,"pid":..,"guard_pid":..,"leader":..,"role":..}]}
std::string cluster_json(const local::ClusterRecord& record, const local::Roles& roles);
std::string cluster_table(const local::ClusterRecord& record, const local::Roles& roles);

}  // namespace shoal::cli
