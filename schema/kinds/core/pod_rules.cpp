
#include <set>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

void validate_gates(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  for (size_t i = 0; i < spec.readinessGates.size(); ++i) {
    const std::string& type = spec.readinessGates[i].conditionType;
    add_invalid(errors, item_path(path, "readinessGates", i) + ".conditionType", type,
                schema::check_qualified_name(type));
  }
  std::set<std::string_view> seen;
  for (size_t i = 0; i < spec.schedulingGates.size(); ++i) {
    const std::string& name = spec.schedulingGates[i].name;
    const std::string place = item_path(path, "schedulingGates", i);
    add_invalid(errors, place, name, schema::check_qualified_name(name));
    if (!seen.insert(name).second) errors.push_back(schema::duplicate(place, schema::quoted(name)));
  }
}

// The claim of an ephemeral volume is named after the pod and the volume.
void validate_own_claims(const core::Pod& pod, FieldErrors& errors) {
  const auto& volumes = pod.spec.volumes;
  std::set<std::string> claims;
  for (size_t i = 0; i < volumes.size(); ++i) {
    if (!volumes[i].ephemeral || volumes[i].name.empty()) continue;
    const std::string& claim = *claims.insert(pod.metadata.name + "-" + volumes[i].name).first;
    for (const std::string& error : schema::check_dns1123_subdomain(claim))
      errors.push_back(schema::invalid(item_path("spec", "volumes", i) + ".name",
                                       schema::quoted(volumes[i].name),
                                       "PVC name " + schema::quoted(claim) + ": " + error));
  }
  for (size_t i = 0; i < volumes.size(); ++i)
    if (const auto& used = volumes[i].persistentVolumeClaim;
        used && claims.contains(used->claimName))
      errors.push_back(
          schema::invalid(item_path("spec", "volumes", i) + ".persistentVolumeClaim.claimName",
                          schema::quoted(used->claimName),
                          "must not reference a PVC that gets created for an ephemeral volume"));
}

// Like Kubernetes, this reports the constraint that a later one repeats.
void validate_constraints(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  const auto key_of = [&spec](size_t i) {
    const auto& constraint = spec.topologySpreadConstraints[i];
    return "{" + constraint.topologyKey + ", " + constraint.whenUnsatisfiable + "}";
  };
  std::set<std::string> later;
  std::vector<Cause> found;
  for (size_t i = spec.topologySpreadConstraints.size(); i-- > 0;)
    if (!later.insert(key_of(i)).second)
      found.push_back(schema::duplicate(
          item_path(path, "topologySpreadConstraints", i) + ".{topologyKey, whenUnsatisfiable}",
          schema::quoted(key_of(i))));
  errors.insert(errors.end(), found.rbegin(), found.rend());
}

// A token requires that the pod has a service account.
void validate_tokens(const core::PodSpec& spec, FieldErrors& errors) {
  if (!spec.serviceAccountName.empty()) return;
  for (size_t i = 0; i < spec.volumes.size(); ++i) {
    if (!spec.volumes[i].projected) continue;
    const auto& sources = spec.volumes[i].projected->sources;
    for (size_t k = 0; k < sources.size(); ++k)
      if (sources[k].serviceAccountToken)
        errors.push_back(schema::forbidden(
            item_path(item_path("spec", "volumes", i) + ".projected", "sources", k) +
                ".serviceAccountToken",
            "must not be specified when serviceAccountName is not set"));
  }
}

}  // namespace

void validate_pod(const core::Pod& pod, const std::string&, FieldErrors& errors) {
  validate_pod_annotations(pod.metadata.annotations, pod.spec, "metadata.annotations", errors);
  validate_tokens(pod.spec, errors);
  validate_own_claims(pod, errors);
  if (!pod.spec.resourceClaims.empty() && pod.metadata.annotations.contains(mirror_annotation))
    errors.push_back(schema::forbidden("[]", "static pods do not support resource claims"));
}

void validate_pod_template(const core::PodTemplateSpec& pods, const std::string& path,
                           FieldErrors& errors) {
  validate_pod_annotations(pods.metadata.annotations, pods.spec, path + ".annotations", errors);
  validate_annotated_profiles(pods.metadata.annotations, pods.spec, path + ".spec", errors);
  if (!pods.spec.ephemeralContainers.empty())
    errors.push_back(schema::forbidden(join_path(path, "spec.ephemeralContainers"),
                                       "ephemeral containers not allowed in pod template"));
  if (path == "template")
    validate_used_volumes(pods.spec, {}, "template.spec", errors);  // a PodTemplate
}

void validate_pod_spec(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  if (is_of_pod(path)) validate_used_volumes(spec, {}, path, errors);
  validate_containers(spec, path, errors);
  validate_pod_resources(spec, path, errors);
  validate_labels(spec.nodeSelector, path + ".nodeSelector", errors);
  validate_dns(spec, path, errors);
  validate_gates(spec, path, errors);
  validate_constraints(spec, path, errors);
  validate_system(spec, path, errors);
  validate_host_aliases(spec, path, errors);
  if (spec.preemptionPolicy == "")
    errors.push_back(schema::required(path + ".preemptionPolicy"));
  else if (spec.preemptionPolicy)
    add_unless_one_of(errors, path + ".preemptionPolicy", *spec.preemptionPolicy,
                      {"PreemptLowerPriority", "Never"});
}

}  // namespace shoal
