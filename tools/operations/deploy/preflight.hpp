#pragma once
// Looks at the cluster before `shoal deploy` changes anything.

#include "tools/operations/deploy/application.hpp"
#include "tools/operations/push/cluster_api.hpp"

namespace shoal::deploy {

using push::ClusterApi;

// Sends a GET. Returns a null value if the object does not exist.
Result<json::Value> get_object(const ClusterApi& api, const std::string& url);

// The values that the user has set explicitly.
struct ExplicitOptions {
  bool name = false, replicas = false;
};

// Completes `application` from the state of the cluster. If an application already serves the host,
// its name is used. The current number of replicas is kept, and ACME is used if the cluster has it.
// A pushed image is named by its digest, so that a new version starts a rollout. Returns
// already_exists if the objects would replace those of somebody else, or if another Ingress has the
// host.
Status complete_application(const ClusterApi& api, Application& application,
                            ExplicitOptions explicit_options);

}  // namespace shoal::deploy
