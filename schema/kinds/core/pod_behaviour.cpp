#include "schema/kinds/core/pod.hpp"

#include <algorithm>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/apparmor_annotation.hpp"
#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/pod_cells.hpp"
#include "schema/kinds/core/pod_changes.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "schema/kinds/core/pod_qos.hpp"
#include "schema/kinds/core/pod_warnings.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

constexpr int64_t default_grace_s = 30;

void hold_back(core::Pod& pod) {
  auto& condition = pod.status.conditions.emplace_back();
  condition.type = "PodScheduled";
  condition.status = "False";
  condition.reason = "SchedulingGated";
  condition.message = "Scheduling is blocked due to non-empty scheduling gates";
  condition.lastTransitionTime = pod.metadata.creationTimestamp;
}

void copy_apparmor_annotation(const core::Pod& pod, core::Container& container) {
  const auto* value =
      pod.metadata.annotations.get(std::string(apparmor_annotation_prefix) + container.name);
  const auto profile = value ? annotated_apparmor_profile(*value) : std::nullopt;
  auto& own = container.securityContext;
  if (!profile || (own && own->appArmorProfile)) return;
  if (pod.spec.os && pod.spec.os->name == "windows") return;
  const auto& all = pod.spec.securityContext;
  if (all && all->appArmorProfile && *all->appArmorProfile == *profile) return;
  if (!own) own.emplace();
  own->appArmorProfile = *profile;
}

// Adds a requirement for each of the keys that the pod has a label for.
void select_like_pod(const Labels& labels, const std::vector<std::string>& keys, const char* how,
                     schema::Boxed<meta::LabelSelector>& selector) {
  for (const std::string& key : keys) {
    const std::string* value = labels.get(key);
    if (!value || !selector) continue;
    auto& wanted = selector->matchExpressions.emplace_back();
    wanted.key = key;
    wanted.operator_ = how;
    wanted.values = {*value};
  }
}

void merge_label_keys(core::Pod& pod) {
  const Labels& labels = pod.metadata.labels;
  for (auto& constraint : pod.spec.topologySpreadConstraints)
    select_like_pod(labels, constraint.matchLabelKeys, "In", constraint.labelSelector);
  const auto merge_term = [&](core::PodAffinityTerm& term) {
    select_like_pod(labels, term.matchLabelKeys, "In", term.labelSelector);
    select_like_pod(labels, term.mismatchLabelKeys, "NotIn", term.labelSelector);
  };
  const auto merge_all = [&](auto& affinity) {
    if (!affinity) return;
    for (auto& term : affinity->requiredDuringSchedulingIgnoredDuringExecution) merge_term(term);
    for (auto& weighted : affinity->preferredDuringSchedulingIgnoredDuringExecution)
      merge_term(weighted.podAffinityTerm);
  };
  if (!pod.spec.affinity) return;
  merge_all(pod.spec.affinity->podAffinity);
  merge_all(pod.spec.affinity->podAntiAffinity);
}

void validate_new_pod(const schema::Box& object, FieldErrors& errors) {
  const auto& pod = object.as<core::Pod>();
  if (!pod.spec.ephemeralContainers.empty())
    errors.push_back(schema::forbidden("spec.ephemeralContainers", "cannot be set on create"));
  if (!pod.spec.schedulingGates.empty() && !pod.spec.nodeName.empty())
    errors.push_back(schema::forbidden(
        "spec.nodeName", "cannot be set until all schedulingGates have been cleared"));
  validate_annotated_profiles(pod.metadata.annotations, pod.spec, "spec", errors);
}

// Older clients do not know the resources of the whole pod.
void prepare_pod_update(schema::Box& next, const schema::Box& old) {
  auto& resources = next.as<core::Pod>().spec.resources;
  if (!resources) resources = old.as<core::Pod>().spec.resources;
}

void prepare_pod(schema::Box& object, const Author& author) {
  auto& pod = object.as<core::Pod>();
  for (auto* containers : {&pod.spec.initContainers, &pod.spec.containers})
    for (auto& container : *containers) copy_apparmor_annotation(pod, container);
  merge_label_keys(pod);
  default_pod_resources(pod.spec);
  pod.status.phase = "Pending";
  pod.status.qosClass = qos_class(pod.spec);
  if (!pod.spec.schedulingGates.empty()) hold_back(pod);
}

// A pod that no node runs, or that has finished, is deleted at once.
int64_t pod_grace(const schema::Box& object, int64_t asked) {
  const auto& pod = object.as<core::Pod>();
  if (pod.spec.nodeName.empty()) return 0;
  if (pod.status.phase == "Failed" || pod.status.phase == "Succeeded") return 0;
  int64_t grace =
      asked >= 0 ? asked : pod.spec.terminationGracePeriodSeconds.value_or(default_grace_s);
  // With a longer period, deletionTimestamp could get a year that clients cannot parse.
  return grace < 0 ? 1 : std::min<int64_t>(grace, INT32_MAX);
}

void warn_of_object(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& pod = object.as<core::Pod>();
  warn_of_pod(pod.metadata, pod.spec, "", warnings);
}

}  // namespace

const Behaviour core::Pod::behaviour{.prepare_create = prepare_pod,
                                     .validate_create = validate_new_pod,
                                     .prepare_update = prepare_pod_update,
                                     .validate_update = validate_pod_update,
                                     .validate_status = validate_pod_status,
                                     .parts = pod_parts(),
                                     .warn = warn_of_object,
                                     .warned_updates = Behaviour::WarnedUpdates::none,
                                     .grace = pod_grace,
                                     .write_row = pod_cells};

}  // namespace shoal
