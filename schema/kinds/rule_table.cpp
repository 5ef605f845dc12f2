#include "schema/kinds/common/rules.hpp"

#include <algorithm>

#include "schema/kinds/apps/validation.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/kinds/discovery/validation.hpp"
#include "schema/kinds/kinds.hpp"

namespace shoal {
namespace {

std::vector<schema::Rules> all_rules() {
  std::vector<schema::Rules> list = {
      rules_of<meta::ObjectMeta, nullptr, validate_object_meta>(),
      rules_of<meta::LabelSelector, nullptr, validate_label_selector>(),
      rules_of<core::Pod, default_pod, validate_pod>(),
      rules_of<core::PodSpec, default_pod_spec, validate_pod_spec>(),
      rules_of<core::PodStatus, default_pod_status, nullptr>(),
      rules_of<core::PodTemplateSpec, nullptr, validate_pod_template>(),
      rules_of<core::Container, default_container, validate_container>(),
      rules_of<core::EphemeralContainer, default_ephemeral_container,
               validate_ephemeral_container>(),
      rules_of<core::EnvVar, nullptr, validate_env_var>(),
      rules_of<core::ResourceRequirements, nullptr, validate_resources>(),
      rules_of<core::Probe, nullptr, validate_probe>(),
      rules_of<core::LifecycleHandler, nullptr, validate_lifecycle_handler>(),
      rules_of<core::HTTPGetAction, nullptr, validate_http_get>(),
      rules_of<core::ExecAction, nullptr, validate_exec>(),
      rules_of<core::SecurityContext, nullptr, validate_security_context>(),
      rules_of<core::SeccompProfile, nullptr, validate_seccomp_profile>(),
      rules_of<core::AppArmorProfile, nullptr, validate_app_armor_profile>(),
      rules_of<core::WindowsSecurityContextOptions, nullptr, validate_windows_options>(),
      rules_of<core::Volume, default_volume, validate_volume>(),
      rules_of<core::ImageVolumeSource, default_image_volume, nullptr>(),
      rules_of<core::VolumeProjection, nullptr, validate_volume_projection>(),
      rules_of<core::KeyToPath, nullptr, validate_key_to_path>(),
      rules_of<core::Toleration, nullptr, validate_toleration>(),
      rules_of<core::TopologySpreadConstraint, nullptr, validate_spread>(),
      rules_of<core::NodeSelector, nullptr, validate_node_selector>(),
      rules_of<core::NodeSelectorRequirement, nullptr, validate_node_requirement>(),
      rules_of<core::PodAffinityTerm, nullptr, validate_pod_affinity_term>(),
      rules_of<core::PreferredSchedulingTerm, nullptr, validate_preferred_term>(),
      rules_of<core::WeightedPodAffinityTerm, nullptr, validate_weighted_term>(),
      rules_of<core::Service, default_service, validate_service>(),
      rules_of<core::ServiceSpec, default_service_spec, validate_service_spec>(),
      rules_of<core::Endpoints, nullptr, validate_endpoints>(),
      rules_of<core::EndpointSubset, nullptr, validate_endpoint_subset>(),
      rules_of<discovery::EndpointSlice, nullptr, validate_endpoint_slice>(),
      rules_of<core::Namespace, default_namespace, nullptr>(),
      rules_of<core::ConfigMap, nullptr, validate_config_map>(),
      rules_of<core::ServiceAccount, default_service_account, nullptr>(),
      rules_of<core::Secret, default_secret, validate_secret>(),
      rules_of<core::NodeSpec, default_node_spec, validate_node_spec>(),
      rules_of<core::NodeStatus, default_node_status, validate_node_status>(),
      rules_of<apps::DeploymentStrategy, default_deployment_strategy, nullptr>(),
      rules_of<apps::DeploymentSpec, nullptr, validate_deployment_spec>(),
      rules_of<apps::ReplicaSetSpec, nullptr, validate_replica_set_spec>(),
  };
  for (const auto group :
       {admission_rules(), autoscaling_rules(), batch_rules(), cluster_rules(), device_rules(),
        device_claim_rules(), flowcontrol_rules(), networking_rules(), quota_rules(), rbac_rules(),
        storage_rules(), volume_driver_rules()})
    list.insert(list.end(), group.begin(), group.end());
  for (const schema::Kind& kind : kinds()) {
    const auto& own = behaviour_of(kind).rules;
    list.insert(list.end(), own.begin(), own.end());
  }
  std::ranges::sort(list, std::less(), &schema::Rules::type);
  return list;
}

}  // namespace

std::span<const schema::Rules> rules() {
  static const std::vector<schema::Rules> list = all_rules();
  return list;
}

}  // namespace shoal
