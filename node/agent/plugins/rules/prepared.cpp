#include "node/agent/plugins/rules/prepared.hpp"

#include <algorithm>

namespace shoal::plugins {
namespace {

bool belongs_to(const PreparedDevice& device, const std::string& request) {
  return request.empty() || device.requests.empty() ||
         std::ranges::any_of(device.requests, [&](const std::string& name) {
           return name.substr(0, name.find('/')) == request;  // without the subrequest
         });
}

// The variables and mounts of the pod's spec take precedence.
void add_allocation(const device_plugin::Allocation& allocation, runtime::ContainerSpec& spec) {
  for (const auto& [name, value] : allocation.env)
    if (!std::ranges::count(spec.env, name, &runtime::Pairs::value_type::first))
      spec.env.emplace_back(name, value);
  for (const auto& mount : allocation.mounts)
    if (!std::ranges::count(spec.mounts, mount.containerPath, &runtime::Mount::container_path))
      spec.mounts.push_back({mount.hostPath, mount.containerPath, mount.readOnly});
  for (const auto& [container_path, host_path, permissions] : allocation.devices)
    if (!std::ranges::count(spec.devices, container_path, &runtime::Mount::container_path))
      spec.devices.push_back(
          {host_path, container_path, permissions.find('w') == std::string::npos});
  for (const auto& annotation : allocation.annotations) spec.annotations.push_back(annotation);
  for (const auto& device : allocation.cdiDevices) spec.cdi_devices.push_back(device.name);
}

}  // namespace

Status add_devices(const Prepared& prepared, const core::Container& container,
                   runtime::ContainerSpec& spec) {
  for (const auto& device : container.volumeDevices) {
    const auto found = prepared.volumes.find(device.name);
    if (found == prepared.volumes.end() || found->second.nfs)
      return {Code::invalid, "volume " + device.name + " is not a block volume of a CSI driver"};
    spec.devices.push_back({found->second.path, device.devicePath, found->second.read_only});
  }
  for (auto [at, end] = prepared.allocations.equal_range(container.name); at != end; ++at)
    add_allocation(at->second, spec);
  for (const auto& claim : container.resources.claims)
    for (auto [at, end] = prepared.devices.equal_range(claim.name); at != end; ++at)
      for (const auto& name : at->second.cdi_names)
        if (belongs_to(at->second, claim.request) && !std::ranges::count(spec.cdi_devices, name))
          spec.cdi_devices.push_back(name);
  return {};
}

}  // namespace shoal::plugins
