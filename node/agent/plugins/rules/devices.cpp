#include "node/agent/plugins/rules/devices.hpp"

#include <algorithm>

#include "node/agent/plugins/rules/sealed.hpp"
#include "schema/model/walk/names.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::plugins {
namespace {

constexpr std::string_view healthy_device = "Healthy";

std::vector<std::string> free_devices(const DeviceCheckpoint& checkpoint,
                                      const std::string& resource) {
  DeviceHealth devices = checkpoint.resources.at(resource).devices;
  for (const DeviceGrant& grant : checkpoint.grants)
    if (grant.resource == resource)
      for (const std::string& id : grant.ids) devices.erase(id);
  std::vector<std::string> free;
  for (const auto& [id, healthy] : devices)
    if (healthy) free.push_back(id);
  return free;
}

}  // namespace

bool is_extended_resource(std::string_view name) {
  return name.find('/') != name.npos && name.find("kubernetes.io/") == name.npos &&
         !name.starts_with("requests.") && schema::check_qualified_name(name).empty();
}

bool wants_extended_resources(const core::Pod& pod) {
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers})
    for (const core::Container& container : *list)
      for (const auto& [name, amount] : container.resources.limits)
        if (is_extended_resource(name) && amount.sign() > 0) return true;
  return false;
}

Result<DeviceRegistration> read_registration(const device_plugin::RegisterRequest& request) {
  DeviceRegistration read{.resource = request.resource, .socket_name = request.socketName};
  if (request.version != device_api_version)
    return Status(Code::invalid, "this node supports only the API version v1beta1");
  if (!is_extended_resource(read.resource))
    return Status(Code::invalid, "the resource must have a name such as example.com/device");
  if (read.socket_name.empty() || read.socket_name.find('/') != std::string::npos)
    return Status(Code::invalid, "the endpoint must be the name of a socket next to kubelet.sock");
  return read;
}

DeviceHealth read_device_list(const std::vector<device_plugin::Device>& list) {
  DeviceHealth devices;
  for (const auto& [id, health] : list)
    if (!id.empty()) devices[id] = health == healthy_device;
  return devices;
}

device_plugin::PreferenceRequest DeviceOrder::preference_request() const {
  device_plugin::ContainerPreference container{reusable, reusable, int32_t(count)};
  container.available.insert(container.available.end(), free.begin(), free.end());
  return {.containers = {container}};
}

std::vector<std::string> DeviceOrder::choose(const device_plugin::DeviceChoice& preference) const {
  std::vector<std::string> chosen = reusable;
  std::set<std::string_view> left(free.begin(), free.end());
  for (const auto& container : preference.containers)
    for (const std::string& id : container.ids)
      if (left.erase(id) > 0) chosen.push_back(id);
  chosen.insert(chosen.end(), left.begin(), left.end());
  chosen.resize(std::min(count, chosen.size()));
  return chosen;
}

const DeviceGrant* DeviceCheckpoint::find(const Uid& pod, const std::string& container,
                                          const std::string& resource) const {
  for (const DeviceGrant& each : grants)
    if (each.pod == pod && each.container == container && each.resource == resource) return &each;
  return nullptr;
}

// The scheduler counts the devices of an init container only once, so later containers reuse them.
std::optional<DeviceOrder> DeviceCheckpoint::next_order(const core::Pod& pod) const {
  std::map<std::string, std::set<std::string>> reusable;
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers})
    for (const core::Container& container : *list)
      for (const auto& [name, amount] : container.resources.limits) {
        if (!resources.contains(name) || amount.sign() <= 0) continue;
        std::set<std::string>& spare = reusable[name];
        const DeviceGrant* grant = find(pod.metadata.uid, container.name, name);
        if (!grant)
          return DeviceOrder{container.name, name, size_t(amount.value()),
                             std::vector(spare.begin(), spare.end()), free_devices(*this, name)};
        if (list == &pod.spec.initContainers && container.restartPolicy != "Always")
          spare.insert(grant->ids.begin(), grant->ids.end());
        else
          for (const std::string& id : grant->ids) spare.erase(id);
      }
  return std::nullopt;
}

std::optional<objects::Operation> DeviceCheckpoint::plan_capacity(const core::Node& node) const {
  if (resources.empty()) return std::nullopt;
  core::Node next = node;
  for (const auto& [name, resource] : resources) {
    next.status.capacity[name] = api::Quantity::of(int64_t(resource.devices.size()));
    next.status.allocatable[name] = api::Quantity::of(
        std::ranges::count_if(resource.devices, [](const auto& each) { return each.second; }));
  }
  if (next.status == node.status) return std::nullopt;
  return objects::update_status_of(std::move(next));
}

std::string encode_devices(const DeviceCheckpoint& checkpoint) {
  records::DeviceRecord record;
  for (const auto& [name, resource] : checkpoint.resources) {
    record.resources.push_back({.name = name, .preStart = resource.pre_start});
    for (const auto& [id, healthy] : resource.devices)
      record.resources.back().devices.push_back({id, std::string(healthy ? healthy_device : "")});
  }
  for (const DeviceGrant& grant : checkpoint.grants) {
    records::GrantRecord& out = record.grants.emplace_back();
    out.pod = grant.pod;
    out.container = grant.container;
    out.resource = grant.resource;
    out.ids = grant.ids;
    out.allocation = grant.allocation;
  }
  return seal(record);
}

Result<DeviceCheckpoint> decode_devices(std::string_view bytes) {
  SHOAL_ASSIGN(const auto record, unseal<records::DeviceRecord>(bytes));
  DeviceCheckpoint checkpoint;
  for (const auto& each : record.resources)
    checkpoint.resources[each.name] = {read_device_list(each.devices), each.preStart};
  for (const auto& each : record.grants)
    checkpoint.grants.push_back(
        {each.pod, each.container, each.resource, each.ids, each.allocation});
  return checkpoint;
}

}  // namespace shoal::plugins
