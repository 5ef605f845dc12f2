#pragma once
// Checks a whole plan against a cluster before the first fault is injected. Pure.

#include <functional>

#include "tools/chaos/plan/plan.hpp"
#include "tools/chaos/plan/targets.hpp"

namespace shoal::chaos {

// Asks a node whether it would accept a fault.
using TryFault = std::function<Status(const live::FaultSpec&)>;

// Finds each step whose selector matches nothing, whose damage is too large, or which a node
// refuses. In a preset, such a step is left out, and the call fails only if no step remains. In any
// other game day, it is an error that names the step's line. Faults of the workload's pods are not
// checked, because the pods do not exist yet. Errors: invalid, and unavailable if try_fault returns
// that.
Status fit_to_cluster(ChaosPlan& plan, const ClusterInventory& cluster, bool force,
                      const TryFault& try_fault);

}  // namespace shoal::chaos
