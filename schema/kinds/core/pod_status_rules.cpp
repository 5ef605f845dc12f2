// Rules for the content of a pod's status.

#include <algorithm>
#include <set>
#include <tuple>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod_changes.hpp"

namespace shoal {
namespace {

void validate_generation(int64_t generation, const std::string& owner, FieldErrors& errors) {
  if (generation < 0)
    errors.push_back(schema::invalid(owner + ".observedGeneration", std::to_string(generation),
                                     "must be a non-negative integer"));
}

// At most one address of each family. `Address` is a struct with an `ip`.
template <class Address>
void validate_pod_addresses(const std::vector<Address>& addresses, const std::string& path,
                            FieldErrors& errors) {
  std::string all;
  size_t v6 = 0;
  for (size_t i = 0; i < addresses.size(); ++i) {
    const std::string& ip = addresses[i].ip;
    add_invalid(errors, item_path("", path, i), ip, schema::check_ip(ip));
    all += all.empty() ? "[" : ",";
    all += "{\"IP\":" + schema::quoted(ip) + "}";
    v6 += ip.find(':') != ip.npos;
  }
  if (v6 > 1 || addresses.size() - v6 > 1)
    errors.push_back(
        schema::invalid(path, all + "]", "may specify no more than one IP for each IP family"));
}

void validate_claim_statuses(const core::Pod& pod, FieldErrors& errors) {
  std::set<std::string_view> known, seen;
  for (const auto& claim : pod.spec.resourceClaims) known.insert(claim.name);
  for (size_t i = 0; i < pod.status.resourceClaimStatuses.size(); ++i) {
    const auto& [name, claim] = pod.status.resourceClaimStatuses[i];
    const std::string path = item_path("status", "resourceClaimStatuses", i);
    if (!known.contains(name))
      add_invalid(errors, path + ".name", name,
                  {"must match the name of an entry in `spec.resourceClaims`"});
    if (!seen.insert(name).second)
      errors.push_back(schema::duplicate(path + ".name", schema::quoted(name)));
    if (claim)
      add_invalid(errors, path + ".resourceClaimName", *claim,
                  schema::check_dns1123_subdomain(*claim));
  }
}

const core::Container* find_container(const core::PodSpec& spec, const std::string& name) {
  for (const auto* containers : {&spec.containers, &spec.initContainers})
    if (const auto found = std::ranges::find(*containers, name, &core::Container::name);
        found != containers->end())
      return &*found;
  return nullptr;
}

// The scheduler can turn the extended resources of containers into requests of one claim.
void validate_extended_claim(const core::Pod& pod, FieldErrors& errors) {
  const auto& [mappings, claim] = *pod.status.extendedResourceClaimStatus;
  const std::string path = "status.extendedResourceClaimStatus";
  if (mappings.empty())
    errors.push_back(
        schema::required(path + ".requestMappings", "at least one request mapping is required"));
  std::set<std::tuple<std::string_view, std::string_view, std::string_view>> seen;
  for (size_t i = 0; i < mappings.size() && errors.size() < schema::causes_max; ++i) {
    const auto& [name, resource, request] = mappings[i];
    const std::string place = item_path(path, "requestMappings", i);
    if (const auto* container = find_container(pod.spec, name); !container)
      add_invalid(
          errors, place + ".containerName", name,
          {"must match the name of an entry in spec.initContainers.name or spec.containers.name"});
    else if (!container->resources.requests.contains(resource))
      add_invalid(errors, place + ".resourceName", resource,
                  {"must match the extended resource name of an entry in "
                   "spec.initContainers.resources.requests or spec.containers.resources.requests"});
    add_invalid(errors, path + ".requestName", request, schema::check_dns1123_label(request));
    if (seen.emplace(name, resource, request).second) continue;
    errors.push_back(schema::duplicate(place + ".containerName", schema::quoted(name)));
    errors.push_back(schema::duplicate(place + ".resourceName", schema::quoted(resource)));
    errors.push_back(schema::duplicate(place + ".requestName", schema::quoted(request)));
  }
  add_unless_name(errors, path + ".resourceClaimName", claim);
}

void validate_user(const core::Pod& pod, const core::LinuxContainerUser& user,
                   const std::string& path, FieldErrors& errors) {
  if (pod.spec.os && pod.spec.os->name == "windows")
    return errors.push_back(schema::forbidden(path, "cannot be set for a windows pod"));
  add_unless_between(errors, path + ".uid", user.uid, 0, UINT32_MAX);
  add_unless_between(errors, path + ".gid", user.gid, 0, INT32_MAX);
  for (size_t i = 0; i < user.supplementalGroups.size(); ++i)
    add_unless_between(errors, item_path(path, "supplementalGroups", i), user.supplementalGroups[i],
                       0, INT32_MAX);
}

// Returns the names under which the devices of a container can be reported.
std::set<std::string> device_names(const core::Pod& pod, const core::Container& container) {
  std::set<std::string> names;
  for (const auto& [name, amount] : container.resources.requests) names.insert(name);
  for (const auto& [claim, request] : container.resources.claims)
    names.insert("claim:" + claim + (request.empty() ? "" : "/" + request));
  if (const auto& extended = pod.status.extendedResourceClaimStatus)
    for (const auto& mapping : extended->requestMappings)
      if (mapping.containerName == container.name)
        names.insert("claim:" + extended->resourceClaimName + "/" + mapping.requestName);
  return names;
}

void validate_health(const std::vector<core::ResourceHealth>& devices, const std::string& path,
                     FieldErrors& errors) {
  constexpr size_t message_max_bytes = 1024;
  std::set<std::string_view> seen;
  for (size_t i = 0; i < devices.size(); ++i) {
    const auto& [id, health, message] = devices[i];
    const std::string place = item_path(path, "resources", i);
    add_unless_one_of(errors, place + ".health", health, {"Healthy", "Unhealthy", "Unknown"});
    if (message == "")
      errors.push_back(schema::required(place + ".message", "must be non-empty if specified"));
    if (message && message->size() > message_max_bytes)
      errors.push_back(schema::too_long(place + ".message", message_max_bytes));
    if (!seen.insert(id).second)
      errors.push_back(schema::duplicate(place + ".resourceID", schema::quoted(id)));
  }
}

void validate_container_statuses(const core::Pod& pod,
                                 const std::vector<core::ContainerStatus>& statuses,
                                 const std::vector<core::Container>* containers, const char* list,
                                 FieldErrors& errors) {
  for (size_t i = 0; i < statuses.size(); ++i) {
    const std::string path = item_path("status", list, i);
    if (const auto& user = statuses[i].user; user && user->linux_)
      validate_user(pod, *user->linux_, path + ".user.linux", errors);
    const auto& resources = statuses[i].allocatedResourcesStatus;
    if (resources.empty()) continue;
    if (!containers) {
      errors.push_back(schema::forbidden(path + ".allocatedResourcesStatus",
                                         "must not be specified in container status"));
      continue;
    }
    const auto container = std::ranges::find(*containers, statuses[i].name, &core::Container::name);
    const bool known = container != containers->end();
    const auto names = known ? device_names(pod, *container) : std::set<std::string>();
    for (size_t k = 0; k < resources.size(); ++k) {
      const std::string place = item_path(path, "allocatedResourcesStatus", k);
      if (known && !names.contains(resources[k].name))
        add_invalid(errors, place + ".name", resources[k].name,
                    {"must match one of the container's resource requests"});
      validate_health(resources[k].resources, place, errors);
    }
  }
}

}  // namespace

void validate_pod_status(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
  const auto& pod = next.as<core::Pod>();
  const core::PodStatus& status = pod.status;
  for (size_t i = 0; i < status.conditions.size(); ++i) {
    const core::PodCondition& condition = status.conditions[i];
    const std::string path = item_path("status", "conditions", i);
    validate_generation(condition.observedGeneration, path, errors);
    add_invalid(errors, path + ".Type", condition.type,
                schema::check_qualified_name(condition.type));
  }
  const std::string& nominated = status.nominatedNodeName;
  if (!pod.spec.nodeName.empty() && !nominated.empty() &&
      nominated != old.as<core::Pod>().status.nominatedNodeName)
    errors.push_back(schema::forbidden("status.nominatedNodeName",
                                       "may not be set on pods that are already bound to a node"));
  validate_generation(status.observedGeneration, "status", errors);
  validate_claim_statuses(pod, errors);
  if (status.extendedResourceClaimStatus) validate_extended_claim(pod, errors);
  validate_pod_addresses(status.podIPs, "status.podIPs", errors);
  if (status.podIP.empty() != status.podIPs.empty())
    errors.push_back(schema::invalid("status.podIPs", "",
                                     "podIP and podIPs must either both be set or both be unset"));
  if (!status.hostIPs.empty() && status.hostIPs.front().ip != status.hostIP)
    add_invalid(errors, "status.hostIPs[0].ip", status.hostIPs.front().ip,
                {"must be equal to `hostIP`"});
  validate_pod_addresses(status.hostIPs, "status.hostIPs", errors);
  validate_container_statuses(pod, status.containerStatuses, &pod.spec.containers,
                              "containerStatuses", errors);
  validate_container_statuses(pod, status.initContainerStatuses, &pod.spec.initContainers,
                              "initContainerStatuses", errors);
  validate_container_statuses(pod, status.ephemeralContainerStatuses, nullptr,
                              "ephemeralContainerStatuses", errors);
}

}  // namespace shoal
