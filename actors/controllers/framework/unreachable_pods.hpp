#pragma once
// Plans changes of pods whose node does not answer or has left the cluster. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/lease_bound.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/plan.hpp"

namespace shoal::controllers {

// A pod that Ceph fences has no lease, so it waits only for the end of a short outage. A shorter
// wait gains little, because Ceph needs about as long to go on without the node's disk.
inline constexpr std::chrono::seconds fenced_by_storage_wait{4};

// Plans the next step for a lease-bound pod: suspend the lease, wait, or remove the pod. The pod is
// removed at `leaves` at the earliest, and never if `leaves` is empty.
//
// A node renews a lease only after it has read the current pod and found the lease not suspended.
// If one version of the pod has been suspended for longer than a lease lasts, every earlier lease
// has therefore expired. The removal is refused if the pod has another version by then.
// `wait` replaces that time for a pod that has no lease.
void remove_after_lease(const core::Pod& pod, std::optional<WallTime> leaves, const Inputs& inputs,
                        objects::Plan& plan,
                        Duration wait = core::pod_lease_duration + core::pod_lease_margin);

// A node that has left the cluster has given up its range of pod addresses, but its pods may stay
// for minutes. If they kept their addresses, NetworkPolicies and Services would mistake the pods of
// the range's next owner for them, whatever their namespace.

// Plans to make a pod of a former member unready and to remove its addresses from its status.
// Returns false if the pod has no address from the range of its node.
bool drop_stale_address(const core::Pod& pod, WallTime now, objects::Plan& plan);

}  // namespace shoal::controllers
