#include "actors/api/writes/admission/plugins.hpp"

#include <algorithm>

#include "schema/base/sha256.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/meta.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

// To add a plugin, write its functions in a file of their own, and add its row at the position that
// it has in Kubernetes.
constexpr Plugin table[] = {
    {.name = "NamespaceLifecycle", .mutate = check_namespace_lifecycle},
    {.name = "LimitRanger", .mutate = set_default_limits, .validate = check_limits},
    {.name = "ServiceAccount", .mutate = set_service_account, .validate = check_mountable_secrets},
    {.name = "NodeRestriction", .mutate = restrict_node},
    {.name = "TaintNodesByCondition", .mutate = taint_new_node},
    {.name = "PodSecurity", .validate = check_pod_security},
    {.name = "Priority", .mutate = set_priority, .validate = check_default_priority},
    {.name = "DefaultTolerationSeconds", .mutate = add_default_tolerations},
    {.name = "DefaultStorageClass", .mutate = set_storage_class},
    {.name = "PersistentVolumeClaimResize", .validate = check_claim_size},
    {.name = "RuntimeClass", .mutate = apply_runtime_class, .validate = check_overhead},
    {.name = "CertificateApproval", .validate = check_approval},
    {.name = "CertificateSigning", .validate = check_signing},
    {.name = "ClusterTrustBundleAttest", .validate = check_attestation},
    {.name = "CertificateSubjectRestriction", .validate = check_requested_groups},
    {.name = "DefaultIngressClass", .mutate = set_ingress_class},
    {.name = "DenyServiceExternalIPs", .validate = deny_external_ips, .off_by_default = true},
    {.name = "PodTopologyLabels", .mutate = add_topology_labels},
    {.name = "PodResizeValidator", .validate = check_resize},
    {.name = "LeaseBoundPods", .validate = check_lease_bound},
    {.name = "HostOwnership", .validate = check_host_ownership},
    {.name = "ExternalIPOwnership", .validate = check_external_ip_ownership},
    {.name = "ClusterScopedOwners", .validate = check_cluster_scoped_owners},
    {.name = "ClusterSettings", .validate = check_cluster_settings},
    {.name = "BackupSettings", .validate = check_backup_settings},
    {.name = "ReplicatedData", .validate = protect_replicated_data},
    {.name = "Devices", .validate = check_devices},
    {.name = "Obstacles", .validate = warn_of_obstacles},
    // Policies and webhooks come here: they see what the plugins above have set.
    {.name = "MutatingAdmissionPolicy", .mutate = apply_mutating_policies},
    {.name = "MutatingAdmissionWebhook", .mutate = ask_mutating_webhooks},
    {.name = "ValidatingAdmissionPolicy", .validate = check_policies},
    {.name = "ValidatingAdmissionWebhook", .validate = ask_validating_webhooks},
    // Only requests that all others accept count for quotas.
    {.name = "ResourceQuota", .validate = charge_quotas},
};

bool runs(const Plugin& plugin, const WriteContext& context) {
  if (!context.disabled_plugins) return !plugin.off_by_default;
  const auto& disabled = *context.disabled_plugins;
  return std::find(disabled.begin(), disabled.end(), plugin.name) == disabled.end();
}

}  // namespace

std::span<const Plugin> plugins() {
  return table;
}

Status mutate(AdmissionRequest& request) {
  for (const auto& plugin : plugins())
    if (plugin.mutate && runs(plugin, request.context)) SHOAL_TRY(plugin.mutate(request));
  if (!request.reinvocation.changed || request.reinvocation.is_second_pass) return {};
  request.reinvocation.is_second_pass = true;
  return mutate(request);
}

Status validate(AdmissionRequest& request) {
  for (const auto& plugin : plugins())
    if (plugin.validate && runs(plugin, request.context)) SHOAL_TRY(plugin.validate(request));
  return {};
}

bool has_plugin(std::string_view name) {
  const auto all = plugins();
  return std::any_of(all.begin(), all.end(),
                     [&](const Plugin& plugin) { return plugin.name == name; });
}

Result<DisabledPlugins> choose_plugins(const std::vector<std::string>& enabled,
                                       std::vector<std::string> disabled) {
  for (const auto& name : enabled) {
    if (!has_plugin(name)) return Status(Code::invalid, "shoal has no admission plugin " + name);
    if (std::ranges::count(disabled, name))
      return Status(Code::invalid, "the admission plugin " + name + " is also disabled");
  }
  for (const auto& plugin : plugins())
    if (plugin.off_by_default && !std::ranges::count(enabled, plugin.name))
      disabled.emplace_back(plugin.name);
  return std::make_shared<const std::vector<std::string>>(std::move(disabled));
}

Status admit(AdmissionRequest& request) {
  SHOAL_TRY(mutate(request));
  return validate(request);
}

ResourceName resource_name(const schema::Kind& kind) {
  return {std::string(kind.group), std::string(kind.plural), std::string(kind.kind)};
}

std::string listed(const std::vector<std::string>& errors) {
  return errors.size() == 1 ? errors.front() : "[" + joined(errors, ", ") + "]";
}

Status refuse(const AdmissionRequest& request, std::string_view why, std::vector<Cause> causes) {
  std::string_view name = request.name;
  // The name is generated only after the mutating plugins have run.
  if (name.empty() && request.object && &request.object->type() == request.kind.structure)
    name = objects::metadata_of(request.kind, *request.object).generateName;
  return forbidden(resource_name(request.kind), name, why, std::move(causes));
}

std::string counter_of(std::string_view prefix, const std::string& name) {
  return std::string(prefix) + sha256_hex(name).substr(0, 2);
}

// The log can compare a counter only while it adds to it.
void require_unchanged(AdmissionRequest& request, const std::string& counter) {
  auto& preconditions = request.planned.transaction.preconditions;
  preconditions.push_back(
      log::precondition::Counter{counter, 1, request.view.snapshot().counter(counter) + 1});
  preconditions.push_back(log::precondition::Counter{counter, -1});
}

}  // namespace shoal::api
