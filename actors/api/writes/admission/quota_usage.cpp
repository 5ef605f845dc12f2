#include "actors/api/writes/admission/quota_usage.hpp"

#include <algorithm>
#include <map>

#include "actors/api/writes/admission/pod_resources.hpp"
#include "actors/api/writes/obstacles/claim_rules.hpp"
#include "schema/base/contains.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/quota.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/resource/resource.hpp"

namespace shoal::api {
namespace {

using Usage = StringMap<Quantity>;

constexpr std::string_view pod_resources[] = {
    "cpu",          "memory",          "ephemeral-storage",
    "requests.cpu", "requests.memory", "requests.ephemeral-storage",
    "limits.cpu",   "limits.memory",   "limits.ephemeral-storage",
    "pods"};
constexpr std::string_view service_resources[] = {"services", "services.nodeports",
                                                  "services.loadbalancers"};
constexpr std::string_view claim_resources[] = {"persistentvolumeclaims", "requests.storage"};
// Kinds whose number can also be limited by their plural alone.
constexpr std::string_view counted_by_plural[] = {"configmaps", "replicationcontrollers",
                                                  "resourcequotas", "secrets"};
constexpr std::string_view of_storage_class = ".storageclass.storage.k8s.io/";
constexpr std::string_view requests = "requests.", huge_pages = "hugepages-";

std::string count_name(const schema::Kind& kind) {
  std::string name = "count/" + std::string(kind.plural);
  if (!kind.group.empty()) name.append(".").append(kind.group);
  return name;
}

// Devices and other resources that are not built into Kubernetes, such as example.com/gpu.
bool is_extended_resource(std::string_view name) {
  return name.find('/') != std::string_view::npos &&
         name.find("kubernetes.io/") == std::string_view::npos;
}

bool is_pod_resource(std::string_view name) {
  if (contains(pod_resources, name) || name.starts_with(huge_pages)) return true;
  return name.starts_with(requests) &&
         (name.substr(requests.size()).starts_with(huge_pages) || is_extended_resource(name));
}

bool is_claim_resource(std::string_view name) {
  const size_t at = name.find(of_storage_class);
  return contains(claim_resources, name) ||
         (at != std::string_view::npos &&
          contains(claim_resources, name.substr(at + of_storage_class.size())));
}

void raise_amounts(Usage& amounts, const Usage& others) {
  for (const auto& [name, amount] : others)
    if (amounts[name] < amount) amounts[name] = amount;
}

// Until a resize is complete, a container counts with the larger of its old and new amounts.
// Returns nothing if no container is being resized.
std::optional<core::PodSpec> spec_during_resize(const core::Pod& pod) {
  std::optional<core::PodSpec> spec;
  const auto raise = [&](auto list, const std::vector<core::ContainerStatus>& statuses) {
    const auto& containers = pod.spec.*list;
    for (const auto& status : statuses) {
      const auto found = std::ranges::find(containers, status.name, &core::Container::name);
      if (found == containers.end() || !status.resources) continue;
      auto larger = found->resources;
      raise_amounts(larger.requests, status.allocatedResources);
      raise_amounts(larger.requests, status.resources->requests);
      raise_amounts(larger.limits, status.resources->limits);
      if (larger == found->resources) continue;
      if (!spec) spec = pod.spec;
      ((*spec).*list)[found - containers.begin()].resources = std::move(larger);
    }
  };
  raise(&core::PodSpec::initContainers, pod.status.initContainerStatuses);
  raise(&core::PodSpec::containers, pod.status.containerStatuses);
  return spec;
}

void add_pod_usage(const core::Pod& pod, Usage& usage) {
  if (pod.status.phase == "Succeeded" || pod.status.phase == "Failed") return;
  const auto resized = spec_during_resize(pod);
  const core::PodSpec& spec = resized ? *resized : pod.spec;
  auto asked = total_of_pod(spec, &core::ResourceRequirements::requests);
  auto limits = total_of_pod(spec, &core::ResourceRequirements::limits);
  for (const auto& [name, amount] : pod.spec.overhead) {
    asked[name] += amount;
    if (const auto* limit = limits.get(name); limit && !limit->is_zero()) limits[name] += amount;
  }
  usage["pods"] = Quantity::of(1);
  for (const auto& [name, amount] : asked) {
    const bool is_basic = name == "cpu" || name == "memory" || name == "ephemeral-storage";
    if (is_basic || name.starts_with(huge_pages)) usage[name] = amount;
    if (is_basic || name.starts_with(huge_pages) || is_extended_resource(name))
      usage[std::string(requests) + name] = amount;
  }
  for (const char* name : {"cpu", "memory", "ephemeral-storage"})
    if (const auto* limit = limits.get(name)) usage[std::string("limits.") + name] = *limit;
}

void add_service_usage(const core::ServiceSpec& spec, Usage& usage) {
  const bool is_balanced = spec.type == "LoadBalancer";
  int64_t node_ports = 0;
  for (const auto& port : spec.ports) {
    const bool is_allocated = spec.allocateLoadBalancerNodePorts.value_or(true);
    node_ports += spec.type == "NodePort" || (is_balanced && (is_allocated || port.nodePort != 0));
  }
  usage["services"] = Quantity::of(1);
  usage["services.loadbalancers"] = Quantity::of(is_balanced ? 1 : 0);
  usage["services.nodeports"] = Quantity::of(node_ports);
}

void add_claim_usage(const core::PersistentVolumeClaim& claim, Usage& usage) {
  usage["persistentvolumeclaims"] = Quantity::of(1);
  // The volume can be larger than the request, if that was lowered during an expansion.
  auto sizes = claim.spec.resources.requests;
  raise_amounts(sizes, claim.status.allocatedResources);
  if (const auto* size = sizes.get("storage")) usage["requests.storage"] = *size;
  const std::string name = storage_class_of(claim);
  if (name.empty()) return;
  for (const std::string_view resource : claim_resources)
    if (const auto* amount = usage.get(resource)) {
      const Quantity copy = *amount;
      usage[name + std::string(of_storage_class) + std::string(resource)] = copy;
    }
}

bool crosses_namespaces(const core::PodSpec& spec) {
  if (!spec.affinity) return false;
  const auto crosses = [](const core::PodAffinityTerm& term) {
    return !term.namespaces.empty() || term.namespaceSelector.has_value();
  };
  const auto any = [&](const auto& affinity) {
    return affinity &&
           (std::ranges::any_of(affinity->requiredDuringSchedulingIgnoredDuringExecution,
                                crosses) ||
            std::ranges::any_of(affinity->preferredDuringSchedulingIgnoredDuringExecution,
                                [&](const auto& one) { return crosses(one.podAffinityTerm); }));
  };
  return any(spec.affinity->podAffinity) || any(spec.affinity->podAntiAffinity);
}

// Returns whether one of the values, if there are any, is selected.
bool selects_value(const core::ScopedResourceSelectorRequirement& scope,
                   const std::vector<std::string>& values) {
  const bool is_listed = std::ranges::any_of(
      values, [&](const auto& value) { return std::ranges::count(scope.values, value) > 0; });
  if (scope.operator_ == "In") return is_listed;
  if (scope.operator_ == "NotIn") return !is_listed;
  if (scope.operator_ == "DoesNotExist") return values.empty();
  return !values.empty();
}

bool selects_pod(const core::ScopedResourceSelectorRequirement& scope, const core::Pod& pod) {
  const auto& name = scope.scopeName;
  const bool is_terminating = pod.spec.activeDeadlineSeconds.has_value();
  const bool is_best_effort = pod.status.qosClass == "BestEffort";
  if (name == "Terminating") return is_terminating;
  if (name == "NotTerminating") return !is_terminating;
  if (name == "BestEffort") return is_best_effort;
  if (name == "NotBestEffort") return !is_best_effort;
  if (name == "CrossNamespacePodAffinity") return crosses_namespaces(pod.spec);
  if (name != "PriorityClass") return false;
  const auto& class_ = pod.spec.priorityClassName;
  return selects_value(scope, class_.empty() ? std::vector<std::string>() : std::vector{class_});
}

bool selects_claim(const core::ScopedResourceSelectorRequirement& scope,
                   const core::PersistentVolumeClaim& claim) {
  if (scope.scopeName != "VolumeAttributesClass") return false;
  std::vector<std::string> classes;
  const auto add = [&](const std::optional<std::string>& name) {
    if (name && !name->empty()) classes.push_back(*name);
  };
  add(claim.spec.volumeAttributesClassName);
  add(claim.status.currentVolumeAttributesClassName);
  if (const auto& change = claim.status.modifyVolumeStatus)
    add(change->targetVolumeAttributesClassName);
  return selects_value(scope, classes);
}

constexpr std::string_view devices_suffix = ".deviceclass.resource.k8s.io/devices";

// Counts the most devices of each class that the claim could get.
void add_device_usage(const resource::ResourceClaim& claim, Usage& usage) {
  constexpr int64_t devices_per_claim_max = 32;
  for (const auto& request : claim.spec.devices.requests) {
    std::map<std::string, int64_t> most;
    const auto consider = [&](const auto& choice) {
      int64_t& count = most[choice.deviceClassName];
      count =
          std::max(count, choice.allocationMode == "All" ? devices_per_claim_max : choice.count);
    };
    if (request.exactly) consider(*request.exactly);
    std::ranges::for_each(request.firstAvailable, consider);
    for (const auto& [name, count] : most)
      usage[name + std::string(devices_suffix)] += Quantity::of(count);
  }
}

}  // namespace

bool is_limited_by(const schema::Kind& kind, std::string_view resource) {
  if (resource == count_name(kind)) return true;
  if (kind.group == "resource.k8s.io" && kind.plural == "resourceclaims")
    return resource.ends_with(devices_suffix);
  if (!kind.group.empty()) return false;
  if (kind.plural == "pods") return is_pod_resource(resource);
  if (kind.plural == "services") return contains(service_resources, resource);
  if (kind.plural == "persistentvolumeclaims") return is_claim_resource(resource);
  return resource == kind.plural && contains(counted_by_plural, resource);
}

Usage quota_usage(const schema::Kind& kind, const schema::Box& object) {
  Usage usage;
  usage[count_name(kind)] = Quantity::of(1);
  if (object.is<core::Pod>())
    add_pod_usage(object.as<core::Pod>(), usage);
  else if (object.is<core::Service>())
    add_service_usage(object.as<core::Service>().spec, usage);
  else if (object.is<core::PersistentVolumeClaim>())
    add_claim_usage(object.as<core::PersistentVolumeClaim>(), usage);
  else if (object.is<resource::ResourceClaim>())
    add_device_usage(object.as<resource::ResourceClaim>(), usage);
  else if (kind.group.empty() && contains(counted_by_plural, kind.plural))
    usage[kind.plural] = Quantity::of(1);
  return usage;
}

bool is_in_scope(const core::ResourceQuotaSpec& quota, const schema::Box& object) {
  std::vector<core::ScopedResourceSelectorRequirement> scopes;
  for (const auto& name : quota.scopes) {
    auto& scope = scopes.emplace_back();
    scope.scopeName = name;
    scope.operator_ = "Exists";
  }
  if (quota.scopeSelector)
    std::ranges::copy(quota.scopeSelector->matchExpressions, std::back_inserter(scopes));
  return std::ranges::all_of(scopes, [&](const auto& scope) {
    if (object.is<core::Pod>()) return selects_pod(scope, object.as<core::Pod>());
    return object.is<core::PersistentVolumeClaim>() &&
           selects_claim(scope, object.as<core::PersistentVolumeClaim>());
  });
}

std::string quota_counter(const core::ResourceQuota& quota, std::string_view resource) {
  return "quota/" + quota.metadata.uid + "/" + std::string(resource);
}

namespace {

bool is_cpu(std::string_view resource) {
  return resource == "cpu" || resource == "requests.cpu" || resource == "limits.cpu";
}

}  // namespace

int64_t counted(std::string_view resource, const Quantity& amount) {
  return is_cpu(resource) ? amount.milli_value() : amount.value();
}

Quantity from_counted(std::string_view resource, int64_t count, Quantity::Notation notation) {
  return is_cpu(resource) ? Quantity::milli(count) : Quantity::of(count, notation);
}

void sync_quota_counters(const store::Snapshot& snapshot, const core::ResourceQuota& old,
                         const core::ResourceQuota& next, log::Transaction& transaction) {
  const auto& used = next.status.used;
  for (const auto& [name, amount] : old.status.used)
    if (!used.contains(name))
      transaction.records.push_back(log::record::CounterSet{quota_counter(old, name), 0});
  for (const auto& [name, amount] : used) {
    const std::string counter = quota_counter(old, name);
    const int64_t change = counted(name, amount) - snapshot.counter(counter);
    if (change != 0) transaction.records.push_back(log::record::CounterAdd{counter, change});
  }
}

void drop_usage(const core::ResourceQuota& quota, log::Transaction& transaction) {
  for (const auto& [name, amount] : quota.status.used)
    transaction.records.push_back(log::record::CounterSet{quota_counter(quota, name), 0});
}

}  // namespace shoal::api
