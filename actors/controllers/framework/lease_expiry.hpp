#pragma once
// Removes a lease-bound pod from a node that does not answer. Pure.
//
// A node renews a lease only after it has read the current pod and found the lease not suspended.
// If one version of the pod has been suspended for longer than a lease lasts, every earlier lease
// has therefore expired. The removal is refused if the pod has another version by then.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/lease_bound.hpp"

namespace shoal::controllers {

// Adds the next step to the plan: suspend the lease, wait, or remove the pod. The pod is removed at
// `leaves` at the earliest, and never if `leaves` is empty.
void remove_after_lease(const core::Pod& pod, std::optional<WallTime> leaves, const Inputs& inputs,
                        objects::Plan& plan);

}  // namespace shoal::controllers
