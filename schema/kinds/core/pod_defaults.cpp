#include <algorithm>

#include "schema/model/descriptor/equal.hpp"

#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/resource_names.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

bool has_alphanumeric_ends(std::string_view text) {
  return !text.empty() && is_alphanumeric(std::string{text.front(), text.back()});
}

// A host name or an IPv6 address in brackets, and an optional port.
bool is_registry(std::string_view host) {
  if (const size_t colon = host.find_last_not_of("0123456789");
      colon != host.npos && host[colon] == ':' && colon + 1 < host.size())
    host = host.substr(0, colon);
  if (host.size() > 2 && host.starts_with('[') && host.ends_with(']'))
    return host.find_first_not_of("0123456789abcdefABCDEF:", 1) == host.size() - 1;
  return std::ranges::all_of(split_at(host, '.'), [](std::string_view label) {
    return is_alphanumeric(label, "-") && has_alphanumeric_ends(label);
  });
}

// Words of lower case letters and digits, with ".", "_", "__" or dashes between them.
bool is_path_part(std::string_view part) {
  constexpr std::string_view word = "abcdefghijklmnopqrstuvwxyz0123456789";
  if (!has_alphanumeric_ends(part)) return false;
  for (size_t at = 0; (at = part.find_first_not_of(word, at)) != part.npos;) {
    const std::string_view gap = part.substr(at, part.find_first_of(word, at) - at);
    if (gap != "." && gap != "_" && gap != "__" && gap.find_first_not_of('-') != gap.npos)
      return false;
    at += gap.size();
  }
  return true;
}

// Whether the name of an image, without its tag and digest, is well formed.
bool is_repository(std::string_view name) {
  constexpr size_t path_max_bytes = 255;
  auto parts = split_at(name, '/');
  size_t path_bytes = name.size() + (parts.size() == 1 ? std::string_view("library/").size() : 0);
  if (parts.size() > 1 && is_registry(parts.front()) &&
      (parts.front().find('.') != name.npos || !is_path_part(parts.front()))) {
    path_bytes -= parts.front().size() + 1;
    parts.erase(parts.begin());
  }
  return !name.empty() && path_bytes <= path_max_bytes && std::ranges::all_of(parts, is_path_part);
}

// An image with neither a tag nor a digest has the tag "latest". A malformed name has no tag.
std::string pull_policy_for(std::string_view image) {
  const std::string_view name = image.substr(0, image.find('@'));
  const size_t colon = name.find(':', name.rfind('/') + 1);
  const bool latest = colon == name.npos ? name == image : name.substr(colon) == ":latest";
  return latest && is_repository(name.substr(0, colon)) ? "Always" : "IfNotPresent";
}

// If a resource has a limit but no request, the request becomes equal to the limit.
void request_what_is_limited(core::ResourceRequirements& resources) {
  for (const auto& [name, limit] : resources.limits)
    if (!resources.requests.contains(name)) resources.requests[name] = limit;
}

// In the host's network, a container port is also the host port.
void open_host_ports(std::vector<core::Container>& containers) {
  for (core::Container& container : containers)
    for (core::ContainerPort& port : container.ports)
      if (port.hostPort == 0) port.hostPort = port.containerPort;
}

void raise_to(Amounts& amounts, const Amounts& others) {
  for (const auto& [name, amount] : others)
    if (amounts[name] < amount) amounts[name] = amount;
}

bool all_containers_limit(const core::PodSpec& spec, const std::string& name) {
  const auto limits = [&](const core::Container& one) {
    return one.resources.limits.contains(name);
  };
  return std::ranges::all_of(spec.containers, limits) &&
         std::ranges::all_of(spec.initContainers, limits);
}

}  // namespace

// Normal containers run at the same time, so their amounts are added. Each init container runs
// before them, at the same time as the sidecars that have already started.
Amounts container_total(const core::PodSpec& spec, Amounts core::ResourceRequirements::* which) {
  Amounts running, sidecars, peak;
  for (const core::Container& container : spec.containers)
    for (const auto& [name, amount] : container.resources.*which) running[name] += amount;
  for (const core::Container& init : spec.initContainers) {
    Amounts now = sidecars;
    for (const auto& [name, amount] : init.resources.*which) now[name] += amount;
    if (init.restartPolicy == "Always") sidecars = now;
    raise_to(peak, now);
  }
  for (const auto& [name, amount] : sidecars) running[name] += amount;
  raise_to(running, peak);
  return running;
}

void default_pod_resources(core::PodSpec& spec) {
  if (!spec.resources) return;
  Amounts &limits = spec.resources->limits, &requests = spec.resources->requests;
  if (limits.empty() && requests.empty()) return;
  const Amounts of_containers = container_total(spec, &core::ResourceRequirements::limits);
  for (const auto& [name, limit] : of_containers)
    if (name.starts_with("hugepages-") && !requests.contains(name) && !limits.contains(name))
      limits[name] = limit;
  for (const auto& [name, amount] : container_requests(spec))
    if ((name == "cpu" || name == "memory") && !requests.contains(name)) requests[name] = amount;
  for (const auto& [name, limit] : limits)
    if (is_pod_resource(name) && !requests.contains(name)) requests[name] = limit;
  for (const auto& [name, limit] : of_containers)
    if (const auto* request = requests.get(name); request && is_pod_resource(name) &&
                                                  !limits.contains(name) &&
                                                  all_containers_limit(spec, name))
      limits[name] = std::max(limit, *request);
}

// podIP is the older name of the first of podIPs. If they differ, podIP counts.
void default_pod_status(core::PodStatus& status) {
  if (status.podIP.empty()) {
    if (!status.podIPs.empty()) status.podIP = status.podIPs.front().ip;
  } else if (status.podIPs.empty() || status.podIPs.front().ip != status.podIP) {
    status.podIPs.resize(1);
    status.podIPs.front() = {.ip = status.podIP};
  }
}

void default_pod(core::Pod& pod) {
  core::PodSpec& spec = pod.spec;
  for (core::Container& container : spec.containers) request_what_is_limited(container.resources);
  for (core::Container& container : spec.initContainers)
    request_what_is_limited(container.resources);

  if (spec.terminationGracePeriodSeconds.value_or(0) < 0) spec.terminationGracePeriodSeconds = 1;
  if (!spec.enableServiceLinks) spec.enableServiceLinks = true;
  if (spec.hostNetwork) {
    open_host_ports(spec.containers);
    open_host_ports(spec.initContainers);
  }
}

void default_pod_spec(core::PodSpec& spec) {
  // serviceAccount is the older name of serviceAccountName. If both are set, the new one counts.
  // Both are returned to clients.
  if (spec.serviceAccountName.empty()) spec.serviceAccountName = spec.serviceAccount;
  spec.serviceAccount = spec.serviceAccountName;
}

void default_container(core::Container& container) {
  if (container.imagePullPolicy.empty())
    container.imagePullPolicy = pull_policy_for(container.image);
}

void default_ephemeral_container(core::EphemeralContainer& container) {
  if (container.imagePullPolicy.empty())
    container.imagePullPolicy = pull_policy_for(container.image);
}

void default_volume(core::Volume& volume) {
  for (const schema::Field& field : core::Volume::descriptor().fields)
    if (field.type == schema::Type::structure && !schema::is_zero_field(field, &volume)) return;
  volume.emptyDir.emplace();
}

void default_image_volume(core::ImageVolumeSource& volume) {
  if (volume.pullPolicy.empty()) volume.pullPolicy = pull_policy_for(volume.reference);
}

}  // namespace shoal
