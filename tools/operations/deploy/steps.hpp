#pragma once
// The steps of `shoal deploy` that read the cluster: the checks before it changes anything, and the
// waits for the pods and for the URL.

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

// Returns when all replicas run the application's version. Fails before the deadline if its pods
// keep failing. The pods of the previous version then go on serving.
Status await_rollout(const ClusterApi& api, const Application& application, MonoTime deadline);

// The same for any Deployment whose pods have the name_label and the version_annotation.
struct Rollout {
  std::string namespace_, deployment;
  std::string name, version;      // the values of the label and of the annotation
  std::string hint;               // the likely reason why a running pod is not ready
  bool until_one_starts = false;  // Waits only until a pod has passed its startup probe.
};
Status await_rollout(const ClusterApi& api, const Rollout& rollout, MonoTime deadline);

struct Reached {
  std::string address;
  int status = 0;
  std::string certificate;  // "secret", "cluster" (of the cluster's own authority), or "none"
};

// Returns the addresses for the DNS record of a site, which has answered at the address `reached`.
// An address that outlives the nodes, or that leads to them from outside, is preferred to the
// nodes' own addresses.
std::vector<std::string> addresses_for_dns(const ClusterApi& api, std::vector<std::string> nodes,
                                           const std::string& reached);

// Waits until the URL of an application answers. It connects to the cluster's own addresses, so it
// works before the DNS record exists, and another server behind that name cannot be mistaken for
// it. `api_host` is that of the kubeconfig. If ACME delivers no certificate, it warns and succeeds,
// because the site then works with one of the cluster's own authority.
Result<Reached> await_url(const ClusterApi& api, const Application& application,
                          const std::string& api_host, MonoTime deadline);

}  // namespace shoal::deploy
