// The plugin PodTopologyLabels. A pod gets the zone and the region of its node as labels when it
// is assigned to the node. They replace its own, so that tenants cannot claim another zone.

#include "actors/api/writes/admission/plugins.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/outline.hpp"

namespace shoal::api {
namespace {

void copy_labels(const objects::View& view, const std::string& node_name,
                 meta::ObjectMeta& metadata) {
  const auto node = objects::get_node_outline(view, node_name);
  if (!node) return;
  for (const char* key : {"topology.kubernetes.io/region", "topology.kubernetes.io/zone"})
    if (const auto* value = node->metadata.labels.get(key)) metadata.labels[key] = *value;
}

}  // namespace

Status add_topology_labels(AdmissionRequest& request) {
  if (request.creates<core::Pod>()) {
    auto& pod = request.object->as<core::Pod>();
    if (!pod.spec.nodeName.empty()) copy_labels(request.view, pod.spec.nodeName, pod.metadata);
  } else if (request.action == Action::create && request.subresource == "binding") {
    // The pod gets the labels of its Binding.
    auto& binding = request.object->as<core::Binding>();
    if (binding.target.kind == "Node")
      copy_labels(request.view, binding.target.name, binding.metadata);
  }
  return {};
}

}  // namespace shoal::api
