#pragma once
// Explains why a pod does not fit on a node. A plain value.

#include <string>
#include <vector>

#include "schema/base/ids.hpp"

namespace shoal::scheduler {

// Why one node was refused.
struct NodeReasons {
  NodeName node;
  std::vector<std::string> reasons;  // "Insufficient cpu", as they are counted in the message
  std::string detail;  // more details than in the message, such as "taint {a: b}"; may be empty
};

}  // namespace shoal::scheduler
