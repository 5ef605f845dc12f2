#pragma once
// The table of admission plugins. Each plugin is one or two functions; admission.hpp describes
// their argument. A plugin ignores requests that it has nothing to do with. Not for other modules.

#include <span>

#include "actors/api/writes/admission/admission.hpp"
#include "actors/api/writes/webhook/admission_attributes.hpp"

namespace shoal::api {

struct Plugin {
  std::string_view name;  // the name of the equivalent plugin in Kubernetes
  Status (*mutate)(AdmissionRequest& request) = nullptr;
  Status (*validate)(AdmissionRequest& request) = nullptr;
  bool off_by_default = false;
};

// Marks a mirror pod, which represents a static pod of a node.
inline constexpr std::string_view mirror_annotation = "kubernetes.io/config.mirror";

// In the order in which they run: first all mutating, then all validating functions.
std::span<const Plugin> plugins();

// Returns one of the 256 counters with this prefix. Names share them, so their number is bounded.
std::string counter_of(std::string_view prefix, const std::string& name);
// Adds the precondition that the counter still has the value that it has in the request's view.
void require_unchanged(AdmissionRequest& request, const std::string& counter);

// namespace_lifecycle.cpp
Status check_namespace_lifecycle(AdmissionRequest& request);
// limit_ranger.cpp
Status set_default_limits(AdmissionRequest& request);
Status check_limits(AdmissionRequest& request);
// service_account.cpp
Status set_service_account(AdmissionRequest& request);
// With the annotation kubernetes.io/enforce-mountable-secrets, the pods of an account may use only
// the Secrets that it lists.
Status check_mountable_secrets(AdmissionRequest& request);
// node_restriction.cpp
Status restrict_node(AdmissionRequest& request);
// certificate_signing.cpp
Status check_approval(AdmissionRequest& request);
Status check_signing(AdmissionRequest& request);
Status check_attestation(AdmissionRequest& request);
Status check_requested_groups(AdmissionRequest& request);
// node_taints.cpp
Status taint_new_node(AdmissionRequest& request);
// pod_security.cpp
Status check_pod_security(AdmissionRequest& request);
// priority.cpp
Status set_priority(AdmissionRequest& request);
Status check_default_priority(AdmissionRequest& request);
// default_tolerations.cpp
Status add_default_tolerations(AdmissionRequest& request);
// default_classes.cpp
Status set_storage_class(AdmissionRequest& request);
Status set_ingress_class(AdmissionRequest& request);
// volume_resize.cpp
Status check_claim_size(AdmissionRequest& request);
// runtime_classes.cpp
Status apply_runtime_class(AdmissionRequest& request);
Status check_overhead(AdmissionRequest& request);
// pod_resize.cpp
Status check_resize(AdmissionRequest& request);
// topology_labels.cpp
Status add_topology_labels(AdmissionRequest& request);
Status check_lease_bound(AdmissionRequest& request);
// host_ownership.cpp
Status check_host_ownership(AdmissionRequest& request);
// cluster_scoped_owners.cpp
Status check_cluster_scoped_owners(AdmissionRequest& request);
// cluster_settings.cpp
Status check_cluster_settings(AdmissionRequest& request);
// external_ips.cpp
Status deny_external_ips(AdmissionRequest& request);
Status check_external_ip_ownership(AdmissionRequest& request);
// backup_settings.cpp
Status check_backup_settings(AdmissionRequest& request);
// replicated_data.cpp
Status protect_replicated_data(AdmissionRequest& request);
// devices.cpp
Status check_devices(AdmissionRequest& request);
// obstacle_warnings.cpp
Status warn_of_obstacles(AdmissionRequest& request);
// mutating_policies.cpp
Status apply_mutating_policies(AdmissionRequest& request);
// validating_policies.cpp
Status check_policies(AdmissionRequest& request);
// webhooks.cpp
Status ask_mutating_webhooks(AdmissionRequest& request);
Status ask_validating_webhooks(AdmissionRequest& request);
// resource_quota.cpp
Status charge_quotas(AdmissionRequest& request);

// Converts a request to the form that webhooks and policies see.
webhook::AdmissionAttributes admission_attributes(const AdmissionRequest& request);

}  // namespace shoal::api
