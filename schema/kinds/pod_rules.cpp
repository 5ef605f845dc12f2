#include <charconv>
#include <set>

#include "schema/kinds/apparmor_annotation.hpp"
#include "schema/kinds/paths.hpp"
#include "schema/kinds/pod_checks.hpp"

namespace shoal {
namespace {

constexpr const char* cost_annotation = "controller.kubernetes.io/pod-deletion-cost";

void validate_gates(const core::PodSpec& spec, const std::string& path, Faults& faults) {
  std::set<std::string_view> seen;
  for (size_t i = 0; i < spec.schedulingGates.size(); ++i)
    if (!seen.insert(spec.schedulingGates[i].name).second)
      faults.push_back(schema::duplicate(item_path(path, "schedulingGates", i),
                                         schema::quoted(spec.schedulingGates[i].name)));
  if (!spec.schedulingGates.empty() && !spec.nodeName.empty())
    faults.push_back(schema::forbidden(
        path + ".nodeName", "cannot be set until all schedulingGates have been cleared"));
}

// Like Kubernetes, this reports the constraint that a later one repeats.
void validate_constraints(const core::PodSpec& spec, const std::string& path, Faults& faults) {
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
  faults.insert(faults.end(), found.rbegin(), found.rend());
}

bool is_int32(const std::string& text) {
  int32_t number = 0;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  return error == std::errc() && stop == end;
}

void validate_pod_annotations(const Labels& annotations, const std::string& path, Faults& faults) {
  const std::string* cost = annotations.get(cost_annotation);
  if (cost && !is_int32(*cost))
    faults.push_back(schema::invalid(key_path(path, cost_annotation), schema::quoted(*cost),
                                     "must be a 32bit integer"));
  for (const auto& [key, value] : annotations)
    if (key.starts_with(apparmor_annotation_prefix) && !value.empty() &&
        !annotated_apparmor_profile(value))
      faults.push_back(schema::invalid(key_path(path, key), schema::quoted(value),
                                       "invalid AppArmor profile name: " + schema::quoted(value)));
}

// A token is that of the pod's service account.
void validate_tokens(const core::PodSpec& spec, Faults& faults) {
  if (!spec.serviceAccountName.empty()) return;
  for (size_t i = 0; i < spec.volumes.size(); ++i) {
    if (!spec.volumes[i].projected) continue;
    const auto& sources = spec.volumes[i].projected->sources;
    for (size_t k = 0; k < sources.size(); ++k)
      if (sources[k].serviceAccountToken)
        faults.push_back(schema::forbidden(
            item_path(item_path("spec", "volumes", i) + ".projected", "sources", k) +
                ".serviceAccountToken",
            "must not be specified when serviceAccountName is not set"));
  }
}

}  // namespace

void validate_pod(const core::Pod& pod, const std::string&, Faults& faults) {
  const std::string* mirror = pod.metadata.annotations.get(mirror_annotation);
  if (mirror && pod.spec.nodeName.empty())
    faults.push_back(schema::invalid(key_path("metadata.annotations", mirror_annotation),
                                     schema::quoted(*mirror),
                                     "must set spec.nodeName if mirror pod annotation is set"));
  validate_pod_annotations(pod.metadata.annotations, "metadata.annotations", faults);
  validate_tokens(pod.spec, faults);
  for (size_t i = 0; i < pod.spec.volumes.size(); ++i)
    if (const auto& image = pod.spec.volumes[i].image; image && image->reference.empty())
      faults.push_back(schema::required(item_path("spec", "volumes", i) + ".image.reference"));
}

void validate_pod_template(const core::PodTemplateSpec& pods, const std::string& path,
                           Faults& faults) {
  validate_pod_annotations(pods.metadata.annotations, path + ".annotations", faults);
  if (!pods.spec.ephemeralContainers.empty())
    faults.push_back(schema::forbidden(join_path(path, "spec.ephemeralContainers"),
                                       "ephemeral containers not allowed in pod template"));
  if (path == "template")
    validate_used_volumes(pods.spec, {}, "template.spec", faults);  // a PodTemplate
}

void validate_pod_spec(const core::PodSpec& spec, const std::string& path, Faults& faults) {
  if (is_of_pod(path)) validate_used_volumes(spec, {}, path, faults);
  validate_containers(spec, path, faults);
  validate_pod_resources(spec, path, faults);
  validate_labels(spec.nodeSelector, path + ".nodeSelector", faults);
  validate_dns(spec, path, faults);
  validate_gates(spec, path, faults);
  validate_constraints(spec, path, faults);
  validate_system(spec, path, faults);
  validate_host_aliases(spec, path, faults);
}

}  // namespace shoal
