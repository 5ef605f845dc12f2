#include "schema/kinds/core/pod_changes.hpp"

#include <algorithm>
#include <map>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "schema/kinds/core/pod_qos.hpp"
#include "schema/kinds/core/pod_status.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

bool is_mirror(const core::Pod& pod) {
  return pod.metadata.annotations.contains(mirror_annotation);
}

// The old pod, with the managed fields of the new one.
core::Pod unchanged(const core::Pod& next, const core::Pod& old) {
  core::Pod pod = old;
  pod.metadata.managedFields = next.metadata.managedFields;
  return pod;
}

// Older clients do not know some fields, so those that are left out keep their values.
void keep_but_status(schema::Box& next, const schema::Box& old, WallTime) {
  auto& status = next.as<core::Pod>().status;
  const auto& before = old.as<core::Pod>().status;
  if (status.qosClass.empty()) status.qosClass = before.qosClass;
  if (status.resourceClaimStatuses.empty())
    status.resourceClaimStatuses = before.resourceClaimStatuses;
  if (!status.extendedResourceClaimStatus)
    status.extendedResourceClaimStatus = before.extendedResourceClaimStatus;
  if (status.observedGeneration == 0) status.observedGeneration = before.observedGeneration;
  std::map<std::string_view, int64_t> generations;
  for (const auto& condition : before.conditions)
    generations.emplace(condition.type, condition.observedGeneration);
  for (auto& condition : status.conditions)
    if (const auto found = generations.find(condition.type);
        found != generations.end() && condition.observedGeneration == 0)
      condition.observedGeneration = found->second;
  // Nodes may know outdated owners, which would mislead the garbage collector.
  next.as<core::Pod>().metadata.ownerReferences = old.as<core::Pod>().metadata.ownerReferences;
}

void keep_but_ephemeral_containers(schema::Box& next_box, const schema::Box& old_box, WallTime) {
  auto& next = next_box.as<core::Pod>();
  core::Pod pod = unchanged(next, old_box.as<core::Pod>());
  pod.spec.ephemeralContainers = std::move(next.spec.ephemeralContainers);
  next = std::move(pod);
}

void validate_ephemeral_containers(const schema::Box& next, const schema::Box& old,
                                   FieldErrors& errors) {
  const std::string path = "spec.ephemeralContainers";
  const auto& before = old.as<core::Pod>();
  if (is_mirror(before)) {
    errors = {schema::forbidden("", "static pods do not support ephemeral containers")};
    return;
  }
  const auto& containers = next.as<core::Pod>().spec.ephemeralContainers;
  for (const core::EphemeralContainer& container : before.spec.ephemeralContainers) {
    const auto found =
        std::ranges::find(containers, container.name, &core::EphemeralContainer::name);
    const std::string what = "existing ephemeral containers \"" + container.name + "\" may not be ";
    if (found == containers.end())
      errors.push_back(schema::forbidden(path, what + "removed\n"));
    else if (*found != container)
      errors.push_back(schema::forbidden(path, what + "changed\n"));
  }
}

using ContainerList = std::vector<core::Container>;

bool have_same_names(const ContainerList& a, const ContainerList& b) {
  return std::ranges::equal(a, b, {}, &core::Container::name, &core::Container::name);
}

// Containers that differ from the old ones are kept unchanged, so that validation refuses them.
void take_resources(const ContainerList& from, ContainerList& to) {
  if (!have_same_names(from, to)) to = from;
  for (size_t i = 0; i < from.size(); ++i) {
    to[i].resources = from[i].resources;
    to[i].resizePolicy = from[i].resizePolicy;
  }
}

void refuse_other_containers(const ContainerList& next, const ContainerList& old,
                             const std::string& list, FieldErrors& errors) {
  if (next.size() != old.size())
    return errors.push_back(
        schema::forbidden("spec." + list, list + " may not be added or removed on resize"));
  for (size_t i = 0; i < old.size(); ++i)
    if (next[i].name != old[i].name)
      errors.push_back(schema::forbidden(item_path("spec", list, i) + ".name",
                                         list + " may not be renamed or reordered on resize"));
}

void keep_but_resources(schema::Box& next_box, const schema::Box& old_box, WallTime) {
  auto& next = next_box.as<core::Pod>();
  core::Pod pod = unchanged(next, old_box.as<core::Pod>());
  take_resources(next.spec.containers, pod.spec.containers);
  take_resources(next.spec.initContainers, pod.spec.initContainers);
  if (next.spec.resources) pod.spec.resources = std::move(next.spec.resources);
  default_pod_resources(pod.spec);
  next = std::move(pod);
}

// Restores the amounts of cpu and memory, which can be changed.
Amounts with_old_basics(Amounts amounts, const Amounts& old) {
  for (const char* name : {"cpu", "memory"}) {
    amounts.erase(name);
    if (const auto* amount = old.get(name)) amounts[name] = *amount;
  }
  return amounts;
}

core::ResourceRequirements with_old_basics(core::ResourceRequirements next,
                                           const core::ResourceRequirements& old) {
  next.limits = with_old_basics(std::move(next.limits), old.limits);
  next.requests = with_old_basics(std::move(next.requests), old.requests);
  return next;
}

bool changes_more(core::Container next, const core::Container& old) {
  next.resources = with_old_basics(std::move(next.resources), old.resources);
  return next != old;
}

void refuse_removed(const Amounts& next, const Amounts& old, const std::string& path,
                    const std::string& why, FieldErrors& errors) {
  const bool removed =
      std::ranges::any_of(old, [&](const auto& entry) { return !next.contains(entry.first); });
  if (removed) errors.push_back(schema::forbidden(path, why));
}

void validate_resized(const core::ResourceRequirements& next, const core::ResourceRequirements& old,
                      const std::string& path, FieldErrors& errors) {
  const std::string what = path == "spec.resources" ? "pod-level resource " : "resource ";
  refuse_removed(next.requests, old.requests, path + ".requests",
                 what + "requests cannot be removed", errors);
  refuse_removed(next.limits, old.limits, path + ".limits", what + "limits cannot be removed",
                 errors);
}

// A node that supports resizing reports the resources of running containers.
bool node_can_resize(const core::Pod& pod) {
  for (const core::ContainerStatus& status : pod.status.containerStatuses)
    if (status.state.running) return status.resources.has_value();
  return true;
}

void validate_resized_containers(const core::PodSpec& next, const core::PodSpec& old,
                                 FieldErrors& errors) {
  const size_t known = errors.size();
  refuse_other_containers(next.containers, old.containers, "containers", errors);
  refuse_other_containers(next.initContainers, old.initContainers, "initContainers", errors);
  if (errors.size() > known) return;
  for (size_t i = 0; i < old.initContainers.size(); ++i) {
    const std::string path = item_path("spec", "initContainers", i);
    validate_resized(next.initContainers[i].resources, old.initContainers[i].resources,
                     path + ".resources", errors);
    if (changes_more(next.initContainers[i], old.initContainers[i]))
      errors.push_back(schema::forbidden(
          path, "only cpu and memory resources for init or sidecar containers are mutable"));
  }
  for (size_t i = 0; i < old.containers.size(); ++i) {
    validate_resized(next.containers[i].resources, old.containers[i].resources,
                     item_path("spec", "containers", i) + ".resources", errors);
    if (changes_more(next.containers[i], old.containers[i]))
      errors.push_back(schema::forbidden("spec", "only cpu and memory resources are mutable"));
  }
}

void validate_resize(const schema::Box& next_box, const schema::Box& old_box, FieldErrors& errors) {
  const auto &next = next_box.as<core::Pod>(), &old = old_box.as<core::Pod>();
  const bool windows = old.spec.os && old.spec.os->name == "windows";
  if (is_mirror(old) || windows) {
    errors = {schema::forbidden(
        "", is_mirror(old) ? "static pods cannot be resized" : "windows pods cannot be resized")};
    return;
  }
  if (old.status.qosClass != qos_class(next.spec))
    errors.push_back(schema::invalid("spec", schema::quoted(next.status.qosClass),
                                     "Pod QOS Class may not change as a result of resizing"));
  if (!node_can_resize(old))
    errors.push_back(schema::forbidden("spec", "Pod running on node without support for resize"));
  const auto whole = next.spec.resources.value_or({}), before = old.spec.resources.value_or({});
  validate_resized(whole, before, "spec.resources", errors);
  if (with_old_basics(whole, before) != before)
    errors.push_back(
        schema::forbidden("spec", "only cpu and memory resources are mutable at pod-level"));
  validate_resized_containers(next.spec, old.spec, errors);
}

constexpr ObjectPart parts[] = {
    {"status", keep_but_status, validate_pod_status_update},
    {"ephemeralcontainers", keep_but_ephemeral_containers, validate_ephemeral_containers},
    {"resize", keep_but_resources, validate_resize}};

}  // namespace

std::span<const ObjectPart> pod_parts() {
  return parts;
}

}  // namespace shoal
