#include "actors/scheduler/fit_error.hpp"

#include <algorithm>

namespace shoal::scheduler {

std::string fit_error(size_t nodes, const Histogram& reasons) {
  std::vector<std::string> parts;
  for (const auto& [reason, count] : reasons) parts.push_back(std::to_string(count) + " " + reason);
  std::sort(parts.begin(), parts.end());
  std::string out = "0/" + std::to_string(nodes) + " nodes are available";
  for (size_t i = 0; i < parts.size(); ++i) {
    out += i == 0 ? ": " : ", ";
    out += parts[i];
  }
  return out + ".";
}

std::string obstacle_error(size_t nodes, const std::string& obstacle) {
  return "0/" + std::to_string(nodes) + " nodes are available: " + obstacle + ".";
}

std::string fit_error(const std::vector<RefusedNode>& nodes) {
  Histogram reasons;
  for (const auto& node : nodes)
    for (const auto& reason : node.reasons.reasons) ++reasons[reason];
  return fit_error(nodes.size(), reasons);
}

}  // namespace shoal::scheduler
