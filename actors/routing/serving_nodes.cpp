#include "actors/routing/serving_nodes.hpp"

#include <algorithm>

#include "actors/cluster/rules/member.hpp"
#include "actors/routing/node_label.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::routing {

namespace {

using cluster::NodeAddresses;

std::optional<NodeAddresses> address_if_ready(const objects::BoxPtr& box) {
  const auto* node = box ? &box->as<core::Node>() : nullptr;
  if (!node || !node->metadata.labels.contains(ingress_node_label)) return std::nullopt;
  const bool ready = std::ranges::any_of(node->status.conditions, [](const auto& condition) {
    return condition.type == "Ready" && condition.status == "True";
  });
  return ready ? cluster::addresses_of(*node) : NodeAddresses();
}

bool has_ingress_problem(const objects::BoxPtr& box) {
  return std::ranges::any_of(box->as<core::Node>().status.conditions, [](const auto& condition) {
    return condition.reason == "IngressProblem" && condition.status == "True";
  });
}

}  // namespace

std::optional<NodeAddresses> serving_address(const objects::BoxPtr& box) {
  const auto address = address_if_ready(box);
  return address && has_ingress_problem(box) ? NodeAddresses() : address;
}

std::set<std::string> ingress_labels(const objects::BoxPtr& box) {
  std::set<std::string> labels;
  if (!box) return labels;
  for (const auto& [key, value] : box->as<core::Node>().metadata.labels)
    if (is_ingress_label(key)) labels.insert(key);
  return labels;
}

ServingNodes ServingNodes::derive(const objects::View& view) {
  constexpr size_t addresses_max = 32;
  ServingNodes healthy, troubled;  // the latter may still serve some ports
  std::map<std::string, NodeAddresses> by_name;
  std::optional<cluster::Members> members;
  const auto is_of_worker = [&](const std::string& node) {
    if (!members) members = cluster::members_of(view.snapshot());
    return std::ranges::any_of(*members, [&](const auto& each) {
      return each.second.worker && cluster::represents(each.second, node);
    });
  };
  view.each(objects::View::kind_of<core::Node>(), "", [&](const objects::BoxPtr& box) {
    const auto address = address_if_ready(box);
    if (!address || is_of_worker(box->as<core::Node>().metadata.name)) return true;
    healthy.exist = troubled.exist = true;
    ServingNodes& nodes = has_ingress_problem(box) ? troubled : healthy;
    if (address->internal.empty() || nodes.addresses.size() == addresses_max) return true;
    nodes.names.push_back(box->as<core::Node>().metadata.name);
    nodes.addresses.push_back(address->internal);
    by_name[nodes.names.back()] = *address;
    nodes.labels.merge(ingress_labels(box));
    return healthy.addresses.size() < addresses_max;
  });
  ServingNodes chosen = healthy.addresses.empty() ? troubled : healthy;
  std::vector<NodeAddresses> addresses;
  for (const auto& name : chosen.names) addresses.push_back(by_name.at(name));
  chosen.published = cluster::addresses_to_publish(addresses);
  return chosen;
}

}  // namespace shoal::routing
