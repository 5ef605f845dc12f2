#pragma once
// Sources gives access to the data that configures a pod: the ConfigMaps and Secrets of its
// namespace, and properties of its node. The caller reads all of it from the same view. Pure.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/model/api/quantity.hpp"

namespace shoal::agent {

// Returns the Services of one namespace, sorted by name.
using ServiceList =
    std::function<std::vector<std::shared_ptr<const core::Service>>(const std::string& namespace_)>;

struct VolumePlan;

// A private key and its certificates, in PEM format.
struct Credentials {
  std::string key, chain;
};

struct Sources {
  // Completes the plan of a volume that refers to a claim. Null: claims are not supported.
  std::function<Status(const core::Pod&, const core::Volume&, VolumePlan&)> plan_claim;
  // Returns a token of the pod's service account. Null: there are none.
  std::function<Result<std::string>(const core::ServiceAccountTokenProjection& wanted)> token;
  // The content of podCertificate and clusterTrustBundle sources. Required for pods that have them.
  std::function<Result<Credentials>(const core::PodCertificateProjection& wanted)> credentials;
  std::function<Result<std::string>(const core::ClusterTrustBundleProjection& wanted)> trust_bundle;
  // These return null if the object does not exist.
  std::function<std::shared_ptr<const core::ConfigMap>(const std::string& name)> config_map;
  std::function<std::shared_ptr<const core::Secret>(const std::string& name)> secret;
  ServiceList services;      // null: none
  bool runs_images = false;  // false for the process and simulated runtimes
  // True if the volumes have been written. A missing source then does not block the other volumes.
  bool volumes_exist = false;
  bool routes_services = false;  // pods of this node can reach cluster IPs
  std::string node_ip;
  std::string pod_ip;
  api::Quantity node_cpu, node_memory, node_storage;  // allocatable
};

// The names of all ConfigMaps and Secrets that the pod uses, sorted and without duplicates.
struct References {
  std::vector<std::string> config_maps;
  std::vector<std::string> secrets;
};
References references_of(const core::PodSpec& spec);

// Returns the value of a field for the downward API: metadata.labels['app'], status.podIP, …
// Returns not_found for an unsupported path.
Result<std::string> field_text(const core::Pod& pod, const Sources& sources,
                               const std::string& path);
// Returns a resource value for the downward API, such as limits.cpu, divided by the divisor and
// rounded up. Without a limit, this is the node's allocatable amount.
Result<std::string> resource_text(const core::Pod& pod, const Sources& sources,
                                  const std::string& own_container,
                                  const core::ResourceFieldSelector& selector);

}  // namespace shoal::agent
