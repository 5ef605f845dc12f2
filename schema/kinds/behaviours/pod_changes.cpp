// Changes of pods that are not allowed.

#include "schema/kinds/behaviours/pod_changes.hpp"

#include <algorithm>

#include "schema/kinds/container.hpp"
#include "schema/kinds/paths.hpp"
#include "schema/kinds/pod.hpp"
#include "schema/kinds/pod_checks.hpp"
#include "schema/kinds/volume.hpp"

namespace shoal {
namespace {

constexpr const char* of_pods =
    "pod updates may not change fields other than `spec.containers[*].image`,"
    "`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only "
    "additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set "
    "to 1 if it was previously negative)";

template <class Containers>
void keep_images(Containers& containers, const Containers& old) {
  for (size_t i = 0; i < containers.size() && i < old.size(); ++i)
    containers[i].image = old[i].image;
}

void validate_deadline(const core::PodSpec& next, const core::PodSpec& old, Faults& faults) {
  constexpr const char* field = "spec.activeDeadlineSeconds";
  if (!old.activeDeadlineSeconds) return;
  if (!next.activeDeadlineSeconds)
    faults.push_back(
        schema::invalid(field, "null", "must not update from a positive integer to nil value"));
  else if (*next.activeDeadlineSeconds > *old.activeDeadlineSeconds)
    faults.push_back(schema::invalid(field, std::to_string(*next.activeDeadlineSeconds),
                                     "must be less than or equal to previous value"));
}

// Tolerations can be added, and the time of existing ones can change.
void validate_tolerations(const core::PodSpec& next, const core::PodSpec& old, Faults& faults) {
  const auto kept = [&next](core::Toleration wanted) {
    return std::ranges::any_of(next.tolerations, [&wanted](const core::Toleration& one) {
      wanted.tolerationSeconds = one.tolerationSeconds;
      return one == wanted;
    });
  };
  if (!std::ranges::all_of(old.tolerations, kept))
    faults.push_back(
        schema::forbidden("spec.tolerations",
                          "existing toleration can not be modified except its tolerationSeconds"));
}

void validate_gates(const core::PodSpec& next, const core::PodSpec& old, Faults& faults) {
  for (size_t i = 0; i < next.schedulingGates.size(); ++i) {
    const core::PodSchedulingGate& gate = next.schedulingGates[i];
    if (std::ranges::find(old.schedulingGates, gate) == old.schedulingGates.end())
      faults.push_back(schema::forbidden(
          item_path("spec", "schedulingGates", i) + ".name",
          "only deletion is allowed, but found new scheduling gate '" + gate.name + "'"));
  }
}

template <class List>
bool begins_with(const List& next, const List& old) {
  return next.size() >= old.size() && std::equal(old.begin(), old.end(), next.begin());
}

const std::vector<core::NodeSelectorTerm>& required_terms(const core::PodSpec& spec) {
  static const std::vector<core::NodeSelectorTerm> none;
  if (!spec.affinity || !spec.affinity->nodeAffinity) return none;
  const auto& required =
      spec.affinity->nodeAffinity->requiredDuringSchedulingIgnoredDuringExecution;
  return required ? required->nodeSelectorTerms : none;
}

// A pod that may not be scheduled yet can be limited to fewer nodes.
void validate_nodes(const core::PodSpec& next, const core::PodSpec& old, Faults& faults) {
  for (const auto& [key, value] : old.nodeSelector) {
    const std::string* now = next.nodeSelector.get(key);
    if (now && *now == value) continue;
    faults.push_back(schema::invalid(
        "spec.nodeSelector", as_json(next.nodeSelector),
        "only additions to spec.nodeSelector are allowed (no mutations or deletions)"));
    break;
  }
  const std::string list =
      "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution"
      ".nodeSelectorTerms";
  const auto &terms = required_terms(next), &before = required_terms(old);
  if (!before.empty() && terms.size() != before.size()) {
    faults.push_back(
        schema::invalid(list, terms.empty() ? "null" : "[]",
                        "no additions/deletions to non-empty NodeSelectorTerms list are allowed"));
    return;
  }
  for (size_t i = 0; i < before.size(); ++i)
    if (!begins_with(terms[i].matchExpressions, before[i].matchExpressions) ||
        !begins_with(terms[i].matchFields, before[i].matchFields))
      faults.push_back(schema::invalid(list + "[" + std::to_string(i) + "]", as_json(terms[i]),
                                       "only additions are allowed (no mutations or deletions)"));
}

void keep_nodes(core::PodSpec& spec, const core::PodSpec& old) {
  spec.nodeSelector = old.nodeSelector;
  const bool had = old.affinity && old.affinity->nodeAffinity;
  if (!spec.affinity && had) spec.affinity.emplace();
  if (!spec.affinity) return;
  spec.affinity->nodeAffinity.reset();
  if (had) spec.affinity->nodeAffinity = old.affinity->nodeAffinity;
  if (!old.affinity && *spec.affinity == core::Affinity()) spec.affinity.reset();
}

void validate_mirror(const core::Pod& next, const core::Pod& old, Faults& faults) {
  const auto* now = next.metadata.annotations.get(mirror_annotation);
  const auto* then = old.metadata.annotations.get(mirror_annotation);
  if (now && then ? *now == *then : now == then) return;
  faults.push_back(schema::forbidden(key_path("metadata.annotations", mirror_annotation),
                                     then ? "may not remove or update mirror pod annotation"
                                          : "may not add mirror pod annotation"));
}

}  // namespace

void validate_pod_update(const schema::Box& next, const schema::Box& old, Faults& faults) {
  const core::PodSpec &spec = next.as<core::Pod>().spec, &before = old.as<core::Pod>().spec;
  const std::string& qos = next.as<core::Pod>().status.qosClass;
  if (qos != old.as<core::Pod>().status.qosClass)
    faults.push_back(schema::invalid("status.qosClass", schema::quoted(qos), "field is immutable"));
  validate_mirror(next.as<core::Pod>(), old.as<core::Pod>(), faults);
  const auto same_count = [&](size_t now, size_t then, const char* field) {
    if (now != then)
      faults.push_back(schema::forbidden(field, "pod updates may not add or remove containers"));
    return now == then;
  };
  if (!same_count(spec.containers.size(), before.containers.size(), "spec.containers")) return;
  if (!same_count(spec.initContainers.size(), before.initContainers.size(), "spec.initContainers"))
    return;
  validate_deadline(spec, before, faults);
  validate_tolerations(spec, before, faults);
  validate_gates(spec, before, faults);
  const bool gated = !before.schedulingGates.empty();
  if (gated) validate_nodes(spec, before, faults);
  if (!faults.empty()) return;
  core::PodSpec rest = spec;
  keep_images(rest.containers, before.containers);
  keep_images(rest.initContainers, before.initContainers);
  rest.activeDeadlineSeconds = before.activeDeadlineSeconds;
  rest.schedulingGates = before.schedulingGates;
  rest.tolerations = before.tolerations;
  if (gated) keep_nodes(rest, before);
  if (before.terminationGracePeriodSeconds.value_or(0) < 0 &&
      spec.terminationGracePeriodSeconds == 1)
    rest.terminationGracePeriodSeconds = before.terminationGracePeriodSeconds;
  if (rest != before) faults.push_back(schema::forbidden("spec", of_pods));
}

}  // namespace shoal
