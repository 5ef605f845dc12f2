#pragma once
// Describes pods that the cluster removed while their node did not answer. The node stops them like
// any deleted pod when it returns: with preStop hooks, SIGTERM and their grace period. Pure.

#include <optional>

#include "node/runtime/state.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::agent {

// Whether a controller has deleted the pod at once and declared it failed. A user who deletes a pod
// by force leaves its phase alone.
bool is_abandoned(const core::Pod& pod);

// Returns a terminating pod that stands in for a removed object. Without the `last` version of the
// object, it has the containers of the sandbox and the default grace period.
core::Pod removed_pod(std::optional<core::Pod> last, const runtime::SandboxStatus& sandbox,
                      WallTime now);

}  // namespace shoal::agent
