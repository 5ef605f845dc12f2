#pragma once
// Explains why a pod could not be scheduled: the message of Kubernetes and the reasons for each
// node. A plain value.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"

namespace shoal::scheduler {

// Why one node was refused.
struct NodeReasons {
  NodeName node;
  std::vector<std::string> reasons;  // "Insufficient cpu", as they are counted in the message
  std::string detail;  // more details than in the message, such as "taint {a: b}"; may be empty
};

struct Explanation {
  std::string message;             // the message of the condition PodScheduled
  std::vector<NodeReasons> nodes;  // sorted by name; at most explained_nodes_max
  uint32_t attempts = 0;
  WallTime next_attempt{};  // earliest time; the pod also waits for a change that may help
};

}  // namespace shoal::scheduler
