#pragma once
// Checks that the faults of one step stay within the DamageLimits. The runner waits for the cluster
// to recover after each step, so the damage of different steps does not add up. Pure.

#include "tools/chaos/plan/targets.hpp"

namespace shoal::chaos {

// Returns forbidden if the faults exceed a limit, or could destroy the quorum permanently. `force`
// lifts only the limits that the game day has not set itself.
Status check_damage(const std::vector<FaultTarget>& targets, const ClusterInventory& cluster,
                    const DamageLimits& limits, bool force);

}  // namespace shoal::chaos
