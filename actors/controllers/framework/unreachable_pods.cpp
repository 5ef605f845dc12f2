#include "actors/controllers/framework/unreachable_pods.hpp"

#include <algorithm>

#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/pod_removal.hpp"
#include "actors/controllers/framework/stable_pods.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::controllers {
namespace {

objects::Unit suspend_lease(core::Pod pod, WallTime now) {
  set_not_ready(pod, core::lease_suspended_reason, now);
  const std::string why = "suspend the lease of " + pod.metadata.name;
  return objects::unit_of(objects::update_status_of(std::move(pod)), why);
}

}  // namespace

void remove_after_lease(const core::Pod& pod, std::optional<WallTime> leaves, const Inputs& inputs,
                        objects::Plan& plan, Duration wait) {
  const auto& metadata = pod.metadata;
  if (!core::is_lease_suspended(pod)) return plan.units.push_back(suspend_lease(pod, inputs.now));
  if (!leaves || awaits_only_finalizers(pod)) return;
  const WallTime expired =
      inputs.times->seen("lease of " + metadata.uid + " " + metadata.resourceVersion) + wait;
  if (const Duration left = std::max(*leaves, expired) - inputs.now; left > Duration::zero()) {
    plan.requeue_after = std::min(plan.requeue_after.value_or(left), left);
    return;
  }
  auto removal = remove_abandoned(pod, node_is_lost, inputs.now);
  plan.units.push_back(
      objects::unit_of(std::move(removal), "the lease of " + metadata.name + " has expired"));
  plan.units.back().reports.push_back(eviction_report(
      pod, "TaintManagerEviction", "its node does not answer, and its lease has expired"));
}

bool drop_stale_address(const core::Pod& pod, WallTime now, objects::Plan& plan) {
  if (pod.status.podIP.empty() || pod.spec.hostNetwork || is_finished(pod)) return false;
  core::Pod next = pod;
  next.status.podIP.clear();
  next.status.podIPs.clear();
  if (is_ready(pod)) set_not_ready(next, objects::node_not_ready_reason, now);
  plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(next)),
                                        pod.metadata.name + " has no address: its node has left"));
  return true;
}

}  // namespace shoal::controllers
