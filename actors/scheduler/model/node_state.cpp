#include "actors/scheduler/model/node_state.hpp"

#include <algorithm>

#include "schema/base/invariant.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::scheduler {
namespace {

// A pod that names its node is counted even if it does not fit. It counts with at most 64 TiB, so
// that the sum of 130,000 such pods does not overflow.
int64_t counted(int64_t amount) {
  return std::min(amount, int64_t{1} << 46);
}

}  // namespace

bool NodeState::describe(const core::Node& node) {
  Resources offered = resources_of(node.status.allocatable);
  const auto* limit = node.status.allocatable.get("pods");
  const int64_t offered_pods = limit ? limit->value() : 0;
  if (present && labels == node.metadata.labels && taints == node.spec.taints &&
      unschedulable == node.spec.unschedulable && allocatable == offered &&
      pods_max == offered_pods)
    return false;
  present = true;
  name = node.metadata.name;
  labels = node.metadata.labels;
  taints = node.spec.taints;
  unschedulable = node.spec.unschedulable;
  allocatable = std::move(offered);
  pods_max = offered_pods;
  return true;
}

void NodeState::count(const PodClass& pod, int32_t sign) {
  // A pod can name thousands of resources. Those that the node does not offer are left out, so the
  // owner must count its pods again when `allocatable` changes.
  const Resources& all = pod.requests;
  Resources offered{counted(all.cpu_milli), counted(all.memory_bytes),
                    counted(all.ephemeral_bytes)};
  for (const auto& [name, amount] : all.others)
    if (allocatable.others.contains(name)) offered.others[name] = counted(amount);
  sign > 0 ? used += offered : used -= offered;
  assumed.cpu_milli += sign * counted(pod.assumed.cpu_milli);
  assumed.memory_bytes += sign * counted(pod.assumed.memory_bytes);
  pods += sign;
  SHOAL_INVARIANT(pods >= 0, "only a pod that was counted leaves a node");
  for (const auto& port : pod.ports) add_to_counter(ports, port, sign);
  for (const auto& disk : pod.disks) add_to_counter(disks, disk, sign);
  for (const auto& claim : pod.claims) add_to_counter(claims, claim.key, sign);
}

}  // namespace shoal::scheduler
