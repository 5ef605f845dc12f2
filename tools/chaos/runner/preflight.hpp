#pragma once
// The checks before a run. They change nothing in the cluster, so --dry-run makes them too.

#include <memory>
#include <stop_token>

#include "tools/chaos/plan/targets.hpp"
#include "tools/chaos/runner/request.hpp"
#include "tools/chaos/workload/connections.hpp"

namespace shoal::chaos {

// Opens the connections, and checks that no fault is active and that the user has all
// permissions for a run.
Result<std::unique_ptr<Connections>> connect_for_faults(const RunRequest& request);

// Waits briefly for the cluster to be healthy, and fits the plan to it
// (tools/chaos/plan/fit.hpp). The error is `unavailable` if the cluster does not answer.
Result<ClusterInventory> check_before_run(Connections& connections, const RunRequest& request,
                                          ChaosPlan& plan, std::stop_token interrupt = {});

}  // namespace shoal::chaos
