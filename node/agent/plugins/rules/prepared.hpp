#pragma once
// The volumes and devices that drivers have set up for a pod, and their use by containers. Pure.

#include <map>
#include <set>

#include "node/agent/plugins/rules/device_plugin.hpp"
#include "node/runtime/spec.hpp"
#include "schema/base/status.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::plugins {

struct PublishedVolume {
  std::string path;
  bool read_only = false;
  bool nfs = false;
};

struct PreparedDevice {
  std::vector<std::string> requests;  // empty: it belongs to all requests of its claim
  std::vector<std::string> cdi_names;
};

struct Prepared {
  std::map<std::string, PublishedVolume> volumes;      // by the name in spec.volumes
  std::multimap<std::string, PreparedDevice> devices;  // by the name in spec.resourceClaims
  std::multimap<std::string, device_plugin::Allocation> allocations;  // by the container's name
  std::set<std::string> pre_start;  // containers that need PodRequests::before_start()
};

// Adds the block volumes and the devices that the container refers to. Returns `invalid` if one of
// its volumeDevices is not a volume of a driver.
Status add_devices(const Prepared& prepared, const core::Container& container,
                   runtime::ContainerSpec& spec);

}  // namespace shoal::plugins
