#include "actors/controllers/framework/stale_address.hpp"

#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/stable_pods.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::controllers {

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
