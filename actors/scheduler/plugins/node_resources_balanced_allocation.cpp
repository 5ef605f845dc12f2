// Prefers nodes on which the pod brings the used proportions of cpu and memory closer together,
// because the remaining resources are then easier to use.

#include <algorithm>
#include <cstdlib>

#include "actors/scheduler/plugins/plugins.hpp"

namespace shoal::scheduler {
namespace {

// The unit of proportions; integers avoid rounding errors of floating-point numbers.
constexpr int64_t whole = 10'000;

int64_t proportion(int64_t used, int64_t allocatable) {
  return static_cast<int64_t>(static_cast<__int128>(used) * whole / allocatable);
}

// Returns score_max if both proportions are the same, and at least half of that.
int64_t balance(int64_t cpu_milli, int64_t memory_bytes, const Resources& all) {
  const int64_t cpu = proportion(std::min(cpu_milli, all.cpu_milli), all.cpu_milli);
  const int64_t memory = proportion(std::min(memory_bytes, all.memory_bytes), all.memory_bytes);
  // The standard deviation of two numbers is half of their difference.
  return (whole - std::abs(cpu - memory) / 2) * score_max / whole;
}

}  // namespace

int64_t balanced_allocation_score(const PodClass& pod, const NodeState& node) {
  constexpr int64_t unchanged = score_max * 3 / 4;
  const auto& all = node.allocatable;
  const auto& used = node.used;
  if (all.cpu_milli <= 0 || all.memory_bytes <= 0) return unchanged;
  const int64_t before = balance(used.cpu_milli, used.memory_bytes, all);
  const int64_t after = balance(used.cpu_milli + pod.requests.cpu_milli,
                                used.memory_bytes + pod.requests.memory_bytes, all);
  return (2 * unchanged + after - before) / 2;
}

}  // namespace shoal::scheduler
