#include "node/agent/drivers/rules/prepared.hpp"

#include <algorithm>

#include "node/runtime/cri/messages/message.hpp"

namespace shoal::plugins {
namespace {

bool belongs_to(const PreparedDevice& device, const std::string& request) {
  return request.empty() || device.requests.empty() ||
         std::ranges::any_of(device.requests, [&](const std::string& name) {
           return name.substr(0, name.find('/')) == request;  // without the subrequest
         });
}

// The variables and mounts of the pod's spec take precedence.
void add_allocation(runtime::cri::Fields response, runtime::ContainerSpec& spec) {
  for (const auto& variable : response.repeated(1))
    if (!std::ranges::count(spec.env, variable.text(1), &runtime::Pairs::value_type::first))
      spec.env.emplace_back(variable.text(1), variable.text(2));
  for (const auto& mount : response.repeated(2))
    if (!std::ranges::count(spec.mounts, mount.text(1), &runtime::Mount::container_path))
      spec.mounts.push_back({mount.text(2), mount.text(1), mount.number(3) != 0});
  for (const auto& device : response.repeated(3))
    if (!std::ranges::count(spec.devices, device.text(1), &runtime::Mount::container_path))
      spec.devices.push_back(
          {device.text(2), device.text(1), device.text(3).find('w') == std::string::npos});
  for (const auto& each : response.repeated(4))
    spec.annotations.emplace_back(each.text(1), each.text(2));
  for (const auto& device : response.repeated(5)) spec.cdi_devices.push_back(device.text(1));
}

}  // namespace

Status add_devices(const Prepared& prepared, const core::Container& container,
                   runtime::ContainerSpec& spec) {
  for (const auto& device : container.volumeDevices) {
    const auto found = prepared.volumes.find(device.name);
    if (found == prepared.volumes.end())
      return {Code::invalid, "volume " + device.name + " is not a block volume of a CSI driver"};
    spec.devices.push_back({found->second.path, device.devicePath, found->second.read_only});
  }
  for (auto [at, end] = prepared.allocations.equal_range(container.name); at != end; ++at)
    add_allocation(runtime::cri::Fields(at->second), spec);
  for (const auto& claim : container.resources.claims)
    for (auto [at, end] = prepared.devices.equal_range(claim.name); at != end; ++at)
      for (const auto& name : at->second.cdi_names)
        if (belongs_to(at->second, claim.request) && !std::ranges::count(spec.cdi_devices, name))
          spec.cdi_devices.push_back(name);
  return {};
}

}  // namespace shoal::plugins
