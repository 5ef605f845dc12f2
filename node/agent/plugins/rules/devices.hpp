#pragma once
// The devices that device plugins offer on this node, and which containers have them. Pure.

#include <set>

#include "node/agent/plugins/rules/device_plugin.hpp"
#include "node/agent/plugins/rules/plugin.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::plugins {

inline constexpr std::string_view device_api_version = "v1beta1";
inline constexpr const char* device_service = "/v1beta1.DevicePlugin/";
// Only pods that may mount the folder of plugins can fill this. Further resources are refused.
inline constexpr size_t device_resources_max = 128;

// Whether a device plugin may offer a resource of this name, such as example.com/gpu.
bool is_extended_resource(std::string_view name);
bool wants_extended_resources(const core::Pod& pod);

struct DeviceRegistration {
  std::string resource;
  std::string socket_name;  // in the folder of the node's own socket
};
// An error is meant to be sent back to the plugin.
Result<DeviceRegistration> read_registration(const device_plugin::RegisterRequest& request);

using DeviceHealth = std::map<std::string, bool>;  // by the id of the device
DeviceHealth read_device_list(const std::vector<device_plugin::Device>& list);

// The devices of one resource that one container still needs.
struct DeviceOrder {
  std::string container, resource;
  size_t count = 0;
  std::vector<std::string> reusable = {};  // of init containers that end before it starts
  std::vector<std::string> free = {};      // healthy and not allocated

  bool is_possible() const { return reusable.size() + free.size() >= count; }
  device_plugin::PreferenceRequest preference_request() const;
  // Takes reusable devices first, then the free ones that the plugin prefers, then others.
  std::vector<std::string> choose(const device_plugin::DeviceChoice& preference) const;
};

struct DeviceGrant {
  Uid pod;
  std::string container, resource;
  std::vector<std::string> ids;
  device_plugin::Allocation allocation;
  bool operator==(const DeviceGrant&) const = default;
};

struct DeviceCheckpoint {
  struct Resource {
    DeviceHealth devices;
    bool pre_start = false;  // the plugin wants PreStartContainer
    bool operator==(const Resource&) const = default;
  };
  // A resource stays when its plugin is gone, so that no container starts without its devices.
  std::map<std::string, Resource> resources;
  std::vector<DeviceGrant> grants;

  const DeviceGrant* find(const Uid& pod, const std::string& container,
                          const std::string& resource) const;
  // Returns nothing if the pod has all its devices. Resources without a plugin need none.
  std::optional<DeviceOrder> next_order(const core::Pod& pod) const;
  // Returns the update of the Node: its capacity counts all devices, and its allocatable resources
  // count the healthy ones.
  std::optional<objects::Operation> plan_capacity(const core::Node& node) const;
  bool operator==(const DeviceCheckpoint&) const = default;
};

std::string encode_devices(const DeviceCheckpoint& checkpoint);
// Accepts any bytes.
Result<DeviceCheckpoint> decode_devices(std::string_view bytes);

}  // namespace shoal::plugins
