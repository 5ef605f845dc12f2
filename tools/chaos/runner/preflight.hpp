#pragma once
// The checks before a run. They change nothing in the cluster, so --dry-run makes them too.

#include <functional>
#include <memory>
#include <stop_token>
#include <string>

#include "schema/base/status.hpp"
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

// Asks a node whether it would accept a fault. Errors: invalid, or unavailable without an answer.
Status try_fault_on_node(Connections& connections, const live::FaultSpec& spec);

// Sends a SelfSubjectAccessReview, which is given as JSON, and returns its decision.
using AskReview = std::function<Result<bool>(const std::string& review)>;

// Checks the permissions that a run needs, apart from those for the user's own probes. Returns
// `forbidden` with all missing permissions as rules of a role, or the error of `ask`.
Status check_permissions(const AskReview& ask);

}  // namespace shoal::chaos
