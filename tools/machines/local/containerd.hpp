#pragma once
// Starts what a local cluster needs for --runtime cri: a containerd for each node, and a registry
// in the switch namespace. Nodes have no route out of the cluster, so they pull all images there.

#include "tools/machines/local/plan.hpp"

namespace shoal::local {

inline constexpr int registry_port = 5000;

// The error names what is missing on this machine.
Status check_container_programs();

// Serves the images in <cluster folder>/images. Returns when the registry listens.
Status start_registry(const ClusterPlan& plan);
std::string registry_marker(const ClusterPlan& plan);  // a variable in its environment

// Call this in the namespaces and the cgroup of the node. containerd is restarted if it dies.
Status start_containerd(const ClusterPlan& plan, const NodePlan& node);
// If the node's containerd has outlived its guard, enters its mount namespace and returns true.
Result<bool> join_containerd(const NodePlan& node);
std::string cni_config_folder(const NodePlan& node);

}  // namespace shoal::local
