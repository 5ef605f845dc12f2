#pragma once
// A driver that has registered with this node, and the objects that announce it. Pure.

#include <map>

#include "node/agent/plugins/rules/csi.hpp"
#include "node/agent/plugins/rules/registration.hpp"
#include "schema/base/result.hpp"
#include "schema/kinds/core/node.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::plugins {

// The values are stored on disk, so they must not change. The node itself is the driver of `nfs`.
enum class DriverType : uint8_t { csi = 0, dra = 1, device = 2, nfs = 3 };

struct DriverName {
  DriverType type = DriverType::csi;
  std::string name;
  auto operator<=>(const DriverName&) const = default;
};

struct Plugin {
  DriverName driver;
  std::string endpoint;  // the path of its socket
  std::string service;   // the prefix of its gRPC methods

  // Only for CSI.
  std::string node_id;
  int64_t volumes_max = 0;  // 0: no limit
  std::map<std::string, std::string> topology;
  bool stages = false;
  bool expands = false;
  bool counts_writers = false;  // knows SINGLE_NODE_SINGLE_WRITER and SINGLE_NODE_MULTI_WRITER
  bool applies_group = false;   // applies fsGroup itself
};
using Plugins = std::map<DriverName, Plugin>;

// Reads the answer to GetInfo. The error says why this node cannot use the plugin.
Result<Plugin> read_plugin(const registration::PluginDescription& info, const std::string& socket);
// Adds the answers to NodeGetInfo and NodeGetCapabilities.
void read_csi_node(const csi::NodeDescription& info, const csi::NodeCapabilities& capabilities,
                   Plugin& plugin);

// Returns an error if the node has a topology label of the plugin with another value.
Status check_topology(const core::Node& node, const Plugin& plugin);
// Returns the writes that add topology labels and list exactly these CSI drivers in the CSINode.
std::vector<objects::Operation> plan_announcement(const objects::View& view, const core::Node& node,
                                                  const Plugins& plugins);
// Returns the removal of the node's ResourceSlices whose driver is not among the plugins.
std::vector<objects::Operation> plan_slice_removal(const objects::View& view, const NodeName& node,
                                                   const Plugins& plugins);

}  // namespace shoal::plugins
