#include "node/agent/drivers/rules/devices.hpp"

#include <algorithm>

#include "actors/controllers/attach_detach/csi_volume.hpp"
#include "schema/model/walk/names.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::plugins {
namespace {

constexpr std::string_view healthy_device = "Healthy";

Message device_list(const DeviceHealth& devices) {
  Message list;
  for (const auto& [id, healthy] : devices)
    list.message(1, Message().text(1, id).text(2, healthy ? healthy_device : ""));
  return list;
}

std::vector<std::string> free_devices(const DeviceLedger& ledger, const std::string& resource) {
  DeviceHealth devices = ledger.resources.at(resource).devices;
  for (const DeviceGrant& grant : ledger.grants)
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

Result<DeviceRegistration> read_registration(std::string_view request) {
  const Fields fields(request);
  DeviceRegistration read{.resource = fields.text(3), .socket_name = fields.text(2)};
  if (fields.text(1) != device_api_version)
    return Status(Code::invalid, "this node supports only the API version v1beta1");
  if (!is_extended_resource(read.resource))
    return Status(Code::invalid, "the resource must have a name such as example.com/device");
  if (read.socket_name.empty() || read.socket_name.find('/') != std::string::npos)
    return Status(Code::invalid, "the endpoint must be the name of a socket next to kubelet.sock");
  return read;
}

DeviceHealth read_device_list(std::string_view response) {
  DeviceHealth devices;
  for (const Fields& device : Fields(response).repeated(1))
    if (!device.text(1).empty()) devices[device.text(1)] = device.text(2) == healthy_device;
  return devices;
}

std::string DeviceOrder::preference_request() const {
  Message request;
  request.texts(1, reusable).texts(1, free).texts(2, reusable).number(3, int64_t(count));
  return Message().message(1, request).bytes();
}

std::vector<std::string> DeviceOrder::choose(std::string_view preference_response) const {
  std::vector<std::string> chosen = reusable;
  std::set<std::string_view> left(free.begin(), free.end());
  for (const Fields& preferred : Fields(preference_response).message(1).repeated(1))
    if (left.erase(preferred.bytes()) > 0) chosen.emplace_back(preferred.bytes());
  chosen.insert(chosen.end(), left.begin(), left.end());
  chosen.resize(std::min(count, chosen.size()));
  return chosen;
}

const DeviceGrant* DeviceLedger::find(const Uid& pod, const std::string& container,
                                      const std::string& resource) const {
  for (const DeviceGrant& each : grants)
    if (each.pod == pod && each.container == container && each.resource == resource) return &each;
  return nullptr;
}

// The scheduler counts the devices of an init container only once, so later containers reuse them.
std::optional<DeviceOrder> DeviceLedger::next_order(const core::Pod& pod) const {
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

std::optional<objects::Operation> DeviceLedger::plan_capacity(const core::Node& node) const {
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

std::string encode_devices(const DeviceLedger& ledger) {
  Message all;
  for (const auto& [name, resource] : ledger.resources)
    all.message(1, device_list(resource.devices).text(2, name).number(3, resource.pre_start));
  for (const DeviceGrant& grant : ledger.grants) {
    Message fields;
    fields.text(1, grant.pod).text(2, grant.container).text(3, grant.resource);
    all.message(2, fields.texts(4, grant.ids).text(5, grant.response));
  }
  return Message().message(1, all).text(2, controllers::sha256_hex(all.bytes())).bytes();
}

Result<DeviceLedger> decode_devices(std::string_view record) {
  const Fields all = Fields(record).message(1);
  if (Fields(record).text(2) != controllers::sha256_hex(all.bytes()))
    return Status(Code::invalid, "the checksum is wrong");
  DeviceLedger ledger;
  for (const Fields& each : all.repeated(1))
    ledger.resources[each.text(2)] = {read_device_list(each.bytes()), each.number(3) != 0};
  for (const Fields& each : all.repeated(2)) {
    ledger.grants.push_back({each.text(1), each.text(2), each.text(3), {}, each.text(5)});
    for (const Fields& id : each.repeated(4)) ledger.grants.back().ids.emplace_back(id.bytes());
  }
  return ledger;
}

}  // namespace shoal::plugins
