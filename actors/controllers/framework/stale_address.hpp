#pragma once
// A node that has left the cluster has given up its range of pod addresses, but its pods may stay
// for minutes. If they kept their addresses, NetworkPolicies and Services would mistake the pods of
// the range's next owner for them, whatever their namespace. Pure.

#include "schema/kinds/core/pod.hpp"
#include "storage/objects/plan.hpp"

namespace shoal::controllers {

// Plans to make a pod of a former member unready and to remove its addresses from its status.
// Returns false if the pod has no address from the range of its node.
bool drop_stale_address(const core::Pod& pod, WallTime now, objects::Plan& plan);

}  // namespace shoal::controllers
