#pragma once
// Checks the steps of a plan against a cluster before their faults are injected. Pure.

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
// that. An error that names a line has a cause with the field "steps".
Status fit_to_cluster(ChaosPlan& plan, const ClusterInventory& cluster, bool force,
                      const TryFault& try_fault);

// Checks that the faults of one step stay within the DamageLimits and the PodDisruptionBudgets.
// Nodes and pods that are already down count too. Returns forbidden if the faults exceed a limit,
// or could destroy the quorum permanently. `force` lifts only the limits that the game day has not
// set itself.
Status check_damage(const std::vector<FaultTarget>& targets, const ClusterInventory& cluster,
                    const DamageLimits& limits, bool force);

}  // namespace shoal::chaos
