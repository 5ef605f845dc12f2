#pragma once
// Converts the kubeconfig that the first node wrote for the administrator into one for the host.

#include <string>

#include "schema/base/result.hpp"
#include "tools/machines/local/plan.hpp"

namespace shoal::local {

// `admin` must contain one cluster and one user with embedded certificates. The result has a
// context NAME, which is the current context and reaches any live node, and contexts NAME-n1,
// NAME-n2, … for single nodes. Pure.
Result<std::string> host_kubeconfig(const std::string& admin, const ClusterPlan& plan);

}  // namespace shoal::local
