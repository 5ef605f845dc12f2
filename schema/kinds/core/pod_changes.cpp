// Changes of pods that are not allowed.

#include "schema/kinds/core/pod_changes.hpp"

#include <algorithm>
#include <map>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/apparmor_annotation.hpp"
#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "schema/kinds/core/volume.hpp"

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

// Returns false if the deadline is out of range or later than before.
bool validate_deadline(const core::PodSpec& next, const core::PodSpec& old, FieldErrors& errors) {
  constexpr const char* field = "spec.activeDeadlineSeconds";
  const auto &now = next.activeDeadlineSeconds, &then = old.activeDeadlineSeconds;
  if (!now) {
    if (then)
      errors.push_back(
          schema::invalid(field, "null", "must not update from a positive integer to nil value"));
    return true;
  }
  const size_t known = errors.size();
  add_unless_between(errors, field, *now, 0, INT32_MAX);
  if (errors.size() == known && then && *now > *then)
    errors.push_back(schema::invalid(field, std::to_string(*now),
                                     "must be less than or equal to previous value"));
  return errors.size() == known;
}

// Tolerations can be added, and the time of existing ones can change.
void validate_tolerations(const core::PodSpec& next, const core::PodSpec& old,
                          FieldErrors& errors) {
  const auto kept = [&next](core::Toleration wanted) {
    return std::ranges::any_of(next.tolerations, [&wanted](const core::Toleration& one) {
      wanted.tolerationSeconds = one.tolerationSeconds;
      return one == wanted;
    });
  };
  if (!std::ranges::all_of(old.tolerations, kept))
    errors.push_back(
        schema::forbidden("spec.tolerations",
                          "existing toleration can not be modified except its tolerationSeconds"));
}

void validate_gates(const core::PodSpec& next, const core::PodSpec& old, FieldErrors& errors) {
  std::map<std::string, size_t> added;  // the last place of each name
  for (size_t i = 0; i < next.schedulingGates.size(); ++i) added[next.schedulingGates[i].name] = i;
  for (const core::PodSchedulingGate& gate : old.schedulingGates) added.erase(gate.name);
  for (const auto& [name, i] : added)
    errors.push_back(schema::forbidden(
        item_path("spec", "schedulingGates", i) + ".name",
        "only deletion is allowed, but found new scheduling gate '" + name + "'"));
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
void validate_nodes(const core::PodSpec& next, const core::PodSpec& old, FieldErrors& errors) {
  for (const auto& [key, value] : old.nodeSelector) {
    const std::string* now = next.nodeSelector.get(key);
    if (now && *now == value) continue;
    errors.push_back(schema::invalid(
        "spec.nodeSelector", as_json(next.nodeSelector),
        "only additions to spec.nodeSelector are allowed (no mutations or deletions)"));
    break;
  }
  const std::string list =
      "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution"
      ".nodeSelectorTerms";
  const auto &terms = required_terms(next), &before = required_terms(old);
  if (!before.empty() && terms.size() != before.size()) {
    errors.push_back(
        schema::invalid(list, terms.empty() ? "null" : "[]",
                        "no additions/deletions to non-empty NodeSelectorTerms list are allowed"));
    return;
  }
  for (size_t i = 0; i < before.size(); ++i)
    if (!begins_with(terms[i].matchExpressions, before[i].matchExpressions) ||
        !begins_with(terms[i].matchFields, before[i].matchFields) ||
        (before[i] == core::NodeSelectorTerm() && terms[i] != before[i]))
      errors.push_back(schema::invalid(list + "[" + std::to_string(i) + "]", as_json(terms[i]),
                                       "only additions are allowed (no mutations or deletions)"));
}

void keep_nodes(core::PodSpec& spec, const core::PodSpec& old) {
  spec.nodeSelector = old.nodeSelector;
  const bool had = old.affinity && old.affinity->nodeAffinity;
  if (!had && !(spec.affinity && spec.affinity->nodeAffinity)) return;
  if (!spec.affinity) spec.affinity.emplace();
  spec.affinity->nodeAffinity.reset();
  if (had) spec.affinity->nodeAffinity = old.affinity->nodeAffinity;
  if (!old.affinity && *spec.affinity == core::Affinity()) spec.affinity.reset();
}

void refuse_annotation(const std::string& key, const std::string& change, FieldErrors& errors) {
  if (key != mirror_annotation && !key.starts_with(apparmor_annotation_prefix)) return;
  errors.push_back(schema::forbidden(
      key_path("metadata.annotations", key),
      "may not " + change +
          (key == mirror_annotation ? " mirror pod annotation" : " AppArmor annotations")));
}

}  // namespace

void validate_annotation_changes(const schema::Box& next, const schema::Box& old,
                                 FieldErrors& errors) {
  const Labels &now = next.as<core::Pod>().metadata.annotations,
               &then = old.as<core::Pod>().metadata.annotations;
  for (const auto& [key, value] : then)
    if (const auto* kept = now.get(key); !kept || *kept != value)
      refuse_annotation(key, "remove or update", errors);
  for (const auto& [key, value] : now)
    if (!then.contains(key)) refuse_annotation(key, "add", errors);
}

void validate_pod_update(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
  const core::PodSpec &spec = next.as<core::Pod>().spec, &before = old.as<core::Pod>().spec;
  validate_annotation_changes(next, old, errors);
  const auto same_count = [&](size_t now, size_t then, const char* field) {
    if (now != then)
      errors.push_back(schema::forbidden(field, "pod updates may not add or remove containers"));
    return now == then;
  };
  if (!same_count(spec.containers.size(), before.containers.size(), "spec.containers")) return;
  if (!same_count(spec.initContainers.size(), before.initContainers.size(), "spec.initContainers"))
    return;
  if (!validate_deadline(spec, before, errors)) return;
  validate_tolerations(spec, before, errors);
  validate_gates(spec, before, errors);
  const bool gated = !before.schedulingGates.empty();
  if (gated) validate_nodes(spec, before, errors);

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
  if (rest != before) errors.push_back(schema::forbidden("spec", of_pods));
}

}  // namespace shoal
