#pragma once
// Waits for the pods of an application.

#include "tools/operations/deploy/preflight.hpp"

namespace shoal::deploy {

// Returns when all replicas run the application's version. Fails before the deadline if its pods
// keep failing. The pods of the previous version then go on serving.
Status await_rollout(const ClusterApi& api, const Application& application, MonoTime deadline);

}  // namespace shoal::deploy
