// The plugin TaintNodesByCondition. A new node must not get pods before it has reported that it is
// ready. The node controller then removes this taint.

#include <algorithm>

#include "actors/api/writes/admission/plugins.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::api {

Status taint_new_node(AdmissionRequest& request) {
  static constexpr std::string_view not_ready = "node.kubernetes.io/not-ready";
  if (!request.creates<core::Node>()) return {};
  auto& taints = request.object->as<core::Node>().spec.taints;
  const bool has = std::any_of(taints.begin(), taints.end(), [](const auto& taint) {
    return taint.key == not_ready && taint.effect == "NoSchedule";
  });
  if (has) return {};
  auto& taint = taints.emplace_back();
  taint.key = not_ready;
  taint.effect = "NoSchedule";
  return {};
}

}  // namespace shoal::api
