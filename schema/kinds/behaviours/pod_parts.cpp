#include "schema/kinds/behaviours/pod_parts.hpp"

#include <algorithm>

#include "schema/kinds/behaviours/pod_qos.hpp"
#include "schema/kinds/container.hpp"
#include "schema/kinds/paths.hpp"
#include "schema/kinds/pod.hpp"
#include "schema/kinds/pod_checks.hpp"
#include "schema/kinds/pod_status.hpp"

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

void keep_but_status(schema::Box& next, const schema::Box& old, WallTime) {
  auto& qos = next.as<core::Pod>().status.qosClass;
  if (qos.empty()) qos = old.as<core::Pod>().status.qosClass;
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
                                   Faults& faults) {
  const std::string path = "spec.ephemeralContainers";
  const auto& before = old.as<core::Pod>();
  if (is_mirror(before)) {
    faults = {schema::forbidden("", "static pods do not support ephemeral containers")};
    return;
  }
  const auto& containers = next.as<core::Pod>().spec.ephemeralContainers;
  for (const core::EphemeralContainer& container : before.spec.ephemeralContainers) {
    const auto found =
        std::ranges::find(containers, container.name, &core::EphemeralContainer::name);
    const std::string what = "existing ephemeral containers \"" + container.name + "\" may not be ";
    if (found == containers.end())
      faults.push_back(schema::forbidden(path, what + "removed\n"));
    else if (*found != container)
      faults.push_back(schema::forbidden(path, what + "changed\n"));
  }
}

void take_resources(const std::vector<core::Container>& from, std::vector<core::Container>& to) {
  for (const core::Container& container : from) {
    const auto found = std::ranges::find(to, container.name, &core::Container::name);
    if (found == to.end()) continue;
    found->resources = container.resources;
    found->resizePolicy = container.resizePolicy;
  }
}

void keep_but_resources(schema::Box& next_box, const schema::Box& old_box, WallTime) {
  auto& next = next_box.as<core::Pod>();
  core::Pod pod = unchanged(next, old_box.as<core::Pod>());
  take_resources(next.spec.containers, pod.spec.containers);
  take_resources(next.spec.initContainers, pod.spec.initContainers);
  pod.spec.resources = std::move(next.spec.resources);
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

bool changes_more(core::Container next, const core::Container& old) {
  next.resources.limits = with_old_basics(std::move(next.resources.limits), old.resources.limits);
  next.resources.requests =
      with_old_basics(std::move(next.resources.requests), old.resources.requests);
  return next != old;
}

void refuse_removed(const Amounts& next, const Amounts& old, const std::string& path,
                    const char* why, Faults& faults) {
  const bool removed =
      std::ranges::any_of(old, [&](const auto& entry) { return !next.contains(entry.first); });
  if (removed) faults.push_back(schema::forbidden(path, why));
}

void validate_resized(const core::ResourceRequirements& next, const core::ResourceRequirements& old,
                      const std::string& path, Faults& faults) {
  refuse_removed(next.requests, old.requests, path + ".requests",
                 "resource requests cannot be removed", faults);
  refuse_removed(next.limits, old.limits, path + ".limits", "resource limits cannot be removed",
                 faults);
}

// A node that supports resizing reports the resources of running containers.
bool node_can_resize(const core::Pod& pod) {
  for (const core::ContainerStatus& status : pod.status.containerStatuses)
    if (status.state.running) return status.resources.has_value();
  return true;
}

void validate_resized_containers(const core::PodSpec& next, const core::PodSpec& old,
                                 Faults& faults) {
  const auto refuse = [&faults](const char* why) {
    faults.push_back(schema::forbidden("spec", why));
  };
  for (size_t i = 0; i < old.initContainers.size(); ++i)
    if (old.initContainers[i].restartPolicy == "Always")
      validate_resized(next.initContainers[i].resources, old.initContainers[i].resources,
                       item_path("spec", "initContainers", i) + ".resources", faults);
  for (size_t i = 0; i < old.containers.size(); ++i)
    validate_resized(next.containers[i].resources, old.containers[i].resources,
                     item_path("spec", "containers", i) + ".resources", faults);
  for (size_t i = 0; i < old.containers.size(); ++i)
    if (changes_more(next.containers[i], old.containers[i]))
      refuse("only cpu and memory resources are mutable");
  for (size_t i = 0; i < old.initContainers.size(); ++i) {
    const bool sidecar = old.initContainers[i].restartPolicy == "Always";
    if (sidecar && changes_more(next.initContainers[i], old.initContainers[i]))
      refuse("only cpu and memory resources for init or sidecar containers are mutable");
    if (!sidecar && next.initContainers[i] != old.initContainers[i])
      refuse("resources for non-sidecar init containers are immutable");
  }
}

void validate_resize(const schema::Box& next_box, const schema::Box& old_box, Faults& faults) {
  const auto &next = next_box.as<core::Pod>(), &old = old_box.as<core::Pod>();
  const bool windows = old.spec.os && old.spec.os->name == "windows";
  if (is_mirror(old) || windows) {
    faults = {schema::forbidden(
        "", is_mirror(old) ? "static pods cannot be resized" : "windows pods cannot be resized")};
    return;
  }
  if (old.status.qosClass != qos_class(next.spec))
    faults.push_back(schema::invalid("spec", schema::quoted(next.status.qosClass),
                                     "Pod QOS Class may not change as a result of resizing"));
  if (!node_can_resize(old))
    faults.push_back(schema::forbidden("spec", "Pod running on node without support for resize"));
  if (old.spec.resources)
    validate_resized(next.spec.resources.value_or(core::ResourceRequirements()),
                     *old.spec.resources, "spec.resources", faults);
  validate_resized_containers(next.spec, old.spec, faults);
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
