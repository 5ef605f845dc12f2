#pragma once
// The defaults and validation rules of the API group "core", which rule_table.cpp lists. The
// comments name the files that implement them. Pure.

#include <string>

#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal {

// pod_defaults.cpp
void default_pod(core::Pod& pod);
void default_pod_spec(core::PodSpec& spec);
void default_container(core::Container& container);
void default_ephemeral_container(core::EphemeralContainer& container);
void default_volume(core::Volume& volume);
void default_image_volume(core::ImageVolumeSource& volume);
void default_pod_status(core::PodStatus& status);
// Completes the requests and limits of the whole pod. Admission plugins may change those of the
// containers, so this runs after admission and separately from the other defaults.
void default_pod_resources(core::PodSpec& spec);
// Returns the requests or the limits that the containers have together.
Amounts container_total(const core::PodSpec& spec, Amounts core::ResourceRequirements::* which);
inline Amounts container_requests(const core::PodSpec& spec) {
  return container_total(spec, &core::ResourceRequirements::requests);
}

// pod_rules.cpp
void validate_pod(const core::Pod& pod, const std::string& path, FieldErrors& errors);
void validate_pod_spec(const core::PodSpec& spec, const std::string& path, FieldErrors& errors);
// Checks that each volume that a container uses exists. `claims` names the volumes that a
// StatefulSet adds. This is not a part of validate_pod_spec(), because a specification does not
// know its owner.
void validate_used_volumes(const core::PodSpec& spec, const std::vector<std::string>& claims,
                           const std::string& path, FieldErrors& errors);
void validate_pod_template(const core::PodTemplateSpec& pods, const std::string& path,
                           FieldErrors& errors);

// container_rules.cpp
void validate_container(const core::Container& container, const std::string& path,
                        FieldErrors& errors);
void validate_ephemeral_container(const core::EphemeralContainer& container,
                                  const std::string& path, FieldErrors& errors);
void validate_probe(const core::Probe& probe, const std::string& path, FieldErrors& errors);
void validate_lifecycle_handler(const core::LifecycleHandler& handler, const std::string& path,
                                FieldErrors& errors);
void validate_http_get(const core::HTTPGetAction& action, const std::string& path,
                       FieldErrors& errors);
void validate_exec(const core::ExecAction& action, const std::string& path, FieldErrors& errors);

// environment_rules.cpp
void validate_env_var(const core::EnvVar& variable, const std::string& path, FieldErrors& errors);
// Checks that the downward API supports the field for this use: in environment variables or in
// files.
enum class FieldsFor : uint8_t { environment, files };
void validate_field_path(const core::ObjectFieldSelector& selector, FieldsFor use,
                         const std::string& path, FieldErrors& errors);
void validate_resource_selector(const core::ResourceFieldSelector& selector, FieldsFor use,
                                const std::string& path, FieldErrors& errors);
void validate_env_from(const std::vector<core::EnvFromSource>& sources, const std::string& path,
                       FieldErrors& errors);

// resource_rules.cpp
void validate_resources(const core::ResourceRequirements& resources, const std::string& path,
                        FieldErrors& errors);
void validate_amounts(const Amounts& amounts, const std::string& path, FieldErrors& errors);

// volume_rules.cpp
void validate_volume(const core::Volume& volume, const std::string& path, FieldErrors& errors);
void validate_volume_projection(const core::VolumeProjection& projection, const std::string& path,
                                FieldErrors& errors);
void validate_key_to_path(const core::KeyToPath& item, const std::string& path,
                          FieldErrors& errors);
void validate_relative_path(const std::string& text, const std::string& path, FieldErrors& errors);
void validate_no_backsteps(const std::string& text, const std::string& path, FieldErrors& errors);
// Checks that a volume has at most one source. If several of the fields in `sources` are set, the
// first one counts. Returns whether any is set.
bool validate_one_source(const schema::Struct& type, const void* volume,
                         std::span<const std::string_view> sources, const std::string& path,
                         FieldErrors& errors);
// Checks the name of a CSI driver.
void validate_driver_name(const std::string& name, const std::string& path, FieldErrors& errors);

// security_rules.cpp
void validate_security_context(const core::SecurityContext& context, const std::string& path,
                               FieldErrors& errors);
void validate_seccomp_profile(const core::SeccompProfile& profile, const std::string& path,
                              FieldErrors& errors);
void validate_app_armor_profile(const core::AppArmorProfile& profile, const std::string& path,
                                FieldErrors& errors);
void validate_windows_options(const core::WindowsSecurityContextOptions& options,
                              const std::string& path, FieldErrors& errors);

// scheduling_rules.cpp
void validate_toleration(const core::Toleration& toleration, const std::string& path,
                         FieldErrors& errors);
void validate_spread(const core::TopologySpreadConstraint& constraint, const std::string& path,
                     FieldErrors& errors);
void validate_node_selector(const core::NodeSelector& selector, const std::string& path,
                            FieldErrors& errors);
void validate_node_requirement(const core::NodeSelectorRequirement& wanted, const std::string& path,
                               FieldErrors& errors);
void validate_pod_affinity_term(const core::PodAffinityTerm& term, const std::string& path,
                                FieldErrors& errors);
void validate_preferred_term(const core::PreferredSchedulingTerm& term, const std::string& path,
                             FieldErrors& errors);
void validate_weighted_term(const core::WeightedPodAffinityTerm& term, const std::string& path,
                            FieldErrors& errors);

// service_rules.cpp
void default_service(core::Service& service);
void validate_service(const core::Service& service, const std::string& path, FieldErrors& errors);
void default_service_spec(core::ServiceSpec& spec);
void validate_service_spec(const core::ServiceSpec& spec, const std::string& path,
                           FieldErrors& errors);

// service_address_rules.cpp
void validate_service_addresses(const core::ServiceSpec& spec, const std::string& path,
                                FieldErrors& errors);

// Checks an address in the status of a Service or an Ingress.
void validate_balancer_address(const std::string& ip, const std::string& hostname,
                               const std::string& path, FieldErrors& errors);

// core_rules.cpp
void default_namespace(core::Namespace& object);
void default_service_account(core::ServiceAccount& account);
void default_secret(core::Secret& secret);
void validate_config_map(const core::ConfigMap& map, const std::string& path, FieldErrors& errors);
void validate_secret(const core::Secret& secret, const std::string& path, FieldErrors& errors);

// node_rules.cpp
void default_node_spec(core::NodeSpec& spec);
void default_node_status(core::NodeStatus& status);
void validate_node_spec(const core::NodeSpec& spec, const std::string& path, FieldErrors& errors);
void validate_node_status(const core::NodeStatus& status, const std::string& path,
                          FieldErrors& errors);

}  // namespace shoal
