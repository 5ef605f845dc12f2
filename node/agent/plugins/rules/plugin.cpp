#include "node/agent/plugins/rules/plugin.hpp"

#include <algorithm>

#include "node/agent/plugins/rules/devices.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::plugins {
namespace {

// The name becomes a part of paths.
bool is_driver_name(const std::string& name) {
  return !name.empty() && name.size() <= 63 && name[0] != '.' &&
         std::ranges::all_of(name, [](uint8_t c) { return isalnum(c) || c == '.' || c == '-'; });
}

// Returns an empty string if this node does not support the version.
std::string service_of(DriverType type, std::string_view version) {
  if (type == DriverType::csi)
    return version.starts_with("1.") || version.starts_with("v1.") ? "/csi.v1.Node/" : "";
  if (type == DriverType::device) return version == device_api_version ? device_service : "";
  if (version != "v1.DRAPlugin" && version != "v1beta1.DRAPlugin") return {};
  return "/k8s.io.kubelet.pkg.apis.dra." + std::string(version) + "/";
}

storage::CSINodeDriver entry_of(const Plugin& plugin) {
  storage::CSINodeDriver entry{.name = plugin.driver.name, .nodeID = plugin.node_id};
  for (const auto& [key, value] : plugin.topology) entry.topologyKeys.push_back(key);
  if (plugin.volumes_max > 0)
    entry.allocatable.emplace().count = int32_t(std::min<int64_t>(plugin.volumes_max, INT32_MAX));
  return entry;
}

}  // namespace

Result<Plugin> read_plugin(const registration::PluginDescription& info, const std::string& socket) {
  const std::map<std::string_view, DriverType> types = {{"CSIPlugin", DriverType::csi},
                                                        {"DRAPlugin", DriverType::dra},
                                                        {"DevicePlugin", DriverType::device}};
  if (!types.contains(info.type))
    return Status(Code::invalid, "the plugin type must be CSIPlugin, DRAPlugin or DevicePlugin");
  Plugin plugin{.driver = {types.at(info.type), info.name},
                .endpoint = info.endpoint.empty() ? socket : info.endpoint};
  const bool of_devices = plugin.driver.type == DriverType::device;
  if (of_devices && !is_extended_resource(plugin.driver.name))
    return Status(Code::invalid, "the resource must have a name such as example.com/device");
  if (!of_devices && !is_driver_name(plugin.driver.name))
    return Status(Code::invalid,
                  "the name of a driver must be a DNS name of at most 63 characters");
  if (!plugin.endpoint.starts_with('/'))
    return Status(Code::invalid, "the endpoint must be the absolute path of a socket");
  for (const std::string& version : info.versions) {
    plugin.service = service_of(plugin.driver.type, version);
    if (!plugin.service.empty()) return plugin;
  }
  return Status(Code::invalid,
                "the driver must support CSI 1.x, v1.DRAPlugin or v1beta1.DRAPlugin; a device "
                "plugin must support v1beta1");
}

void read_csi_node(const csi::NodeDescription& info, const csi::NodeCapabilities& capabilities,
                   Plugin& plugin) {
  plugin.node_id = json::repair_utf8(info.nodeId);
  plugin.volumes_max = info.volumesMax;
  plugin.topology.insert(info.topology.segments.begin(), info.topology.segments.end());
  for (const csi::NodeCapability& capability : capabilities.capabilities) {
    const int32_t type = capability.call.type;
    plugin.stages |= type == 1;
    plugin.expands |= type == 3;
    plugin.counts_writers |= type == 5;
    plugin.applies_group |= type == 6;
  }
}

Status check_topology(const core::Node& node, const Plugin& plugin) {
  for (const auto& [key, value] : plugin.topology)
    if (const auto* label = node.metadata.labels.get(key); label && *label != value)
      return {Code::invalid, "the driver reports the topology " + key + "=" + value +
                                 ", but the label of the node has the value " + *label};
  return {};
}

std::vector<objects::Operation> plan_announcement(const objects::View& view, const core::Node& node,
                                                  const Plugins& plugins) {
  const auto stored = view.get<storage::CSINode>("", node.metadata.name);
  storage::CSINode next = stored ? *stored : storage::CSINode();
  next.metadata.name = node.metadata.name;
  next.metadata.ownerReferences.resize(1);
  auto& owner = next.metadata.ownerReferences[0];
  owner.apiVersion = "v1";
  owner.kind = "Node";
  owner.name = node.metadata.name;
  owner.uid = node.metadata.uid;
  const auto before = std::exchange(next.spec.drivers, {});
  core::Node labeled = node;
  for (const auto& [driver, plugin] : plugins) {
    if (driver.type != DriverType::csi) continue;
    for (const auto& [key, value] : plugin.topology)
      if (!labeled.metadata.labels.contains(key)) labeled.metadata.labels[key] = value;
    // An entry is immutable: one write removes it, and the next one adds its successor.
    const auto old = std::ranges::find(before, driver.name, &storage::CSINodeDriver::name);
    if (auto entry = entry_of(plugin); old == before.end() || *old == entry)
      next.spec.drivers.push_back(std::move(entry));
  }
  std::vector<objects::Operation> writes;
  if (labeled.metadata.labels.size() != node.metadata.labels.size())
    writes.push_back(objects::update_of(std::move(labeled)));
  if (!stored)
    writes.push_back(objects::create_of(std::move(next)));
  else if (!(next == *stored))
    writes.push_back(objects::update_of(std::move(next)));
  return writes;
}

std::vector<objects::Operation> plan_slice_removal(const objects::View& view, const NodeName& node,
                                                   const Plugins& plugins) {
  std::vector<objects::Operation> writes;
  for (const auto& slice : view.list<resource::ResourceSlice>(""))
    if (slice->spec.nodeName == node && slice->metadata.deletionTimestamp.is_zero() &&
        !plugins.contains({DriverType::dra, slice->spec.driver}))
      writes.push_back(objects::remove_of(*slice));
  return writes;
}

}  // namespace shoal::plugins
