#include "actors/controllers/ingress/ingress.hpp"

#include <algorithm>

#include "actors/controllers/ingress/node_label.hpp"
#include "actors/controllers/ingress/routes.hpp"
#include "actors/objects/operation.hpp"
#include "schema/kinds/core.hpp"
#include "schema/kinds/node.hpp"

namespace shoal::controllers {
namespace {

constexpr size_t addresses_max = 32;

// Nothing if the node does not serve Ingresses; empty if it is not ready.
std::optional<std::string> serving_address(const objects::BoxPtr& box) {
  const auto* node = box ? &box->as<core::Node>() : nullptr;
  if (!node || !node->metadata.labels.contains(ingress_node_label)) return std::nullopt;
  const bool ready = std::ranges::any_of(node->status.conditions, [](const auto& condition) {
    return condition.type == "Ready" && condition.status == "True";
  });
  for (const auto& address : node->status.addresses)
    if (ready && address.type == "InternalIP") return address.address;
  return "";
}

struct ServingNodes {
  static constexpr std::string_view sources[] = {"/nodes/"};
  static ServingNodes derive(const objects::View& view) {
    ServingNodes nodes;
    view.each(objects::View::kind_of<core::Node>(), "", [&](const objects::BoxPtr& box) {
      const auto address = serving_address(box);
      nodes.exist |= address.has_value();
      if (address && !address->empty()) nodes.addresses.push_back(*address);
      return nodes.addresses.size() < addresses_max;
    });
    return nodes;
  }
  bool exist = false;
  std::vector<std::string> addresses;
};

void wake_all(const ObjectChange&, const objects::View& view, std::vector<ObjectName>& out) {
  for (const auto& each : view.list<networking::Ingress>(""))
    out.push_back({&objects::View::kind_of<networking::Ingress>(), each->metadata.namespace_,
                   each->metadata.name});
}

void wake_for_node(const ObjectChange& seen, const objects::View& view,
                   std::vector<ObjectName>& out) {
  if (serving_address(seen.before) != serving_address(seen.after)) wake_all(seen, view, out);
}

}  // namespace

IngressController::Observed IngressController::observe(const objects::View& view,
                                                       const ObjectName& object) {
  const auto nodes = view.derived<ServingNodes>();
  if (!nodes->exist) return {};
  const auto routes = view.derived<IngressRoutes>();
  const auto served = routes->served.find(object.path());
  if (served == routes->served.end()) return {};
  Observed observed{view.get<networking::Ingress>(object.namespace_, object.name), nodes->addresses,
                    served->second};
  for (const auto& tls : observed.ingress->spec.tls)
    if (!tls.secretName.empty() && !view.get<core::Secret>(object.namespace_, tls.secretName))
      observed.problems.push_back("The Secret " + tls.secretName + " does not exist");
  return observed;
}

objects::Plan IngressController::reconcile(const Observed& observed, const Inputs&) {
  objects::Plan plan;
  if (!observed.ingress) return plan;
  for (const auto& problem : observed.problems)
    plan.reports.push_back({true, "PartlyIgnored", problem});
  auto next = *observed.ingress;
  next.status = {};
  for (const auto& ip : observed.addresses) next.status.loadBalancer.ingress.emplace_back().ip = ip;
  if (next.status != observed.ingress->status)
    plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(next)),
                                          "publish the addresses of nodes"));
  return plan;
}

std::vector<Watch> IngressController::watches() {
  return {watch<core::Node>(wake_for_node), watch<networking::IngressClass>(wake_all)};
}

}  // namespace shoal::controllers
