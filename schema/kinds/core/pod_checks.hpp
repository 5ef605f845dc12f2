#pragma once
// The parts of validate_pod_spec(). Each adds the errors of one subject. `path` is that of the
// specification. Pure.

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal {

// Marks a pod that a node has created from a file. The API only shows it.
inline constexpr const char* mirror_annotation = "kubernetes.io/config.mirror";

// Whether `path` is the spec of a Pod. The spec in a template has a longer path.
inline bool is_of_pod(const std::string& path) {
  return path == "spec";
}

// Calls `visit` with each init, regular and ephemeral container and its path.
template <class Visit>
void each_container(const core::PodSpec& spec, const std::string& path, Visit&& visit) {
  const auto each = [&](const auto& containers, const char* list) {
    for (size_t i = 0; i < containers.size(); ++i) visit(containers[i], item_path(path, list, i));
  };
  each(spec.initContainers, "initContainers");
  each(spec.containers, "containers");
  each(spec.ephemeralContainers, "ephemeralContainers");
}

// pod_annotation_rules.cpp. `path` is that of the annotations.
void validate_pod_annotations(const Labels& annotations, const core::PodSpec& spec,
                              const std::string& path, FieldErrors& errors);
// Checks that annotations and fields do not ask for different profiles of seccomp and AppArmor.
void validate_annotated_profiles(const Labels& annotations, const core::PodSpec& spec,
                                 const std::string& path, FieldErrors& errors);
// pod_container_rules.cpp: rules that involve several containers, or containers and volumes.
void validate_containers(const core::PodSpec& spec, const std::string& path, FieldErrors& errors);
// pod_network_rules.cpp
void validate_dns(const core::PodSpec& spec, const std::string& path, FieldErrors& errors);
void validate_host_aliases(const core::PodSpec& spec, const std::string& path, FieldErrors& errors);
// pod_system_rules.cpp: namespaces and settings of the node's operating system.
void validate_system(const core::PodSpec& spec, const std::string& path, FieldErrors& errors);
// pod_resource_rules.cpp: resources and devices of the whole pod.
void validate_pod_resources(const core::PodSpec& spec, const std::string& path,
                            FieldErrors& errors);

}  // namespace shoal
