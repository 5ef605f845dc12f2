#include "node/plugins/rules/prepared.hpp"

#include <algorithm>

namespace shoal::plugins {
namespace {

bool belongs_to(const PreparedDevice& device, const std::string& request) {
  return request.empty() || device.requests.empty() ||
         std::ranges::any_of(device.requests, [&](const std::string& name) {
           return name.substr(0, name.find('/')) == request;  // without the subrequest
         });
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
  for (const auto& claim : container.resources.claims)
    for (auto [at, end] = prepared.devices.equal_range(claim.name); at != end; ++at)
      for (const auto& name : at->second.cdi_names)
        if (belongs_to(at->second, claim.request) && !std::ranges::count(spec.cdi_devices, name))
          spec.cdi_devices.push_back(name);
  return {};
}

}  // namespace shoal::plugins
