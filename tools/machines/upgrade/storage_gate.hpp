#pragma once
// Keeps replicated volumes working while nodes are taken out of service. Without a StoragePool, or
// for a node that stores nothing, all functions succeed at once. Each can be repeated.

#include "tools/machines/upgrade/cluster_control.hpp"

namespace shoal::upgrade {

// Returns `majority_needed` if the volumes would stop without the node, by the pool's last check.
// Nodes that are marked count as down. Pure.
Status check_storage_without(const ClusterState& state, const std::string& node);
// Waits until a new check of the pool satisfies check_storage_without().
Status await_storage(ClusterControl& cluster, const std::string& node, Duration timeout);

// Returns `majority_needed` unless three other members have working disks. Pure.
Status check_storage_remains(const ClusterState& state, const std::string& node);
// Excludes the node from the pool, and waits until it has neither a disk nor a monitor.
Status move_storage_away(ClusterControl& cluster, const std::string& node, Duration timeout);
Status set_excluded(ClusterControl& cluster, const std::string& node, bool excluded);

}  // namespace shoal::upgrade
