#pragma once
// Builds the message that says why no node fits a pod, word for word as kube-scheduler does. Pure.

#include <map>
#include <string>
#include <vector>

#include "actors/scheduler/model/explanation.hpp"

namespace shoal::scheduler {

struct RefusedNode {
  NodeReasons reasons;
  bool resolvable = true;
};

inline constexpr const char* preemption_not_helpful = "Preemption is not helpful for scheduling";

using Histogram = std::map<std::string, size_t>;  // the number of nodes with each reason

// Returns "0/3 nodes are available: 1 a, 2 b.", sorted by the printed parts.
std::string fit_error(size_t nodes, const Histogram& reasons);
// `nodes` must contain all nodes; each of them refused the pod.
std::string fit_error(const std::vector<RefusedNode>& nodes);
// For a pod that cannot run on any node, for a reason that does not depend on the node.
std::string obstacle_error(size_t nodes, const std::string& obstacle);

}  // namespace shoal::scheduler
