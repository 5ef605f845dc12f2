#pragma once
// Carries out DeletePod, EvictPod, RollingRestart and DrainNode through the API, as kubectl does.

#include "tools/chaos/plan/targets.hpp"
#include "tools/chaos/runner/run_control.hpp"
#include "tools/chaos/runner/run_lock.hpp"

namespace shoal::chaos {

// Blocks until the fault is over or the run is halted, and fills in `record`. Calls `announce` when
// the fault has begun. An error means that the API has refused the fault, and nothing has changed.
Status inject_graceful_fault(const FaultTarget& target, Connections& connections,
                             RunControl& control, FaultRecord& record,
                             const std::function<void()>& announce);

// Uncordons the nodes that a run was draining when it was killed. Call it only with the RunLock.
void end_abandoned_drains(Connections& connections, const ProgressCallback& say);

}  // namespace shoal::chaos
