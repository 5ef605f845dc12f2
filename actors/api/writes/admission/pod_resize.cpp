// The plugin PodResizeValidator. It refuses a resize that the node of the pod could never apply.

#include <fmt/format.h>

#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/admission/pod_resources.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/core/container.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::api {
namespace {

// Describes each resource of which the pod requests more than the whole node offers.
std::vector<std::string> shortages(const core::PodSpec& spec, const core::Node& node) {
  auto requests = total_of_pod(spec, &core::ResourceRequirements::requests);
  for (const auto& [name, amount] : spec.overhead) requests[name] += amount;
  std::vector<std::string> found;
  for (const std::string name : {"cpu", "memory"}) {
    const auto* allocatable = node.status.allocatable.get(name);
    const Quantity offered = allocatable ? *allocatable : Quantity();
    const auto shown = [&](const Quantity& amount) {
      return name == "cpu" ? amount.milli_value() : amount.value();
    };
    if (offered < requests[name])
      found.push_back(fmt::format("{}, requested: {}, allocatable: {}", name, shown(requests[name]),
                                  shown(offered)));
  }
  return found;
}

}  // namespace

Status check_resize(AdmissionRequest& request) {
  if (request.subresource != "resize" || !request.old || !request.old->is<core::Pod>()) return {};
  const auto& spec = request.object->as<core::Pod>().spec;
  if (spec.nodeName.empty() || spec == request.old->as<core::Pod>().spec) return {};
  const std::string& name = spec.nodeName;
  const auto node = request.view.get<core::Node>("", name);
  if (!node) return refuse(request, "node \"" + name + "\" not found");
  if (const auto* system = node->metadata.labels.get("kubernetes.io/os");
      system && *system != "linux")
    return refuse(request,
                  fmt::format(R"(pod resize is only supported on linux nodes, node "{}" is "{}")",
                              name, *system),
                  {{"UnsupportedPlatform", "", ""}});
  const auto missing = shortages(spec, *node);
  if (missing.empty()) return {};
  return refuse(request, "node didn't have enough allocatable resources: " + joined(missing, "; "),
                {{"NodeCapacity", "", ""}});
}

}  // namespace shoal::api
