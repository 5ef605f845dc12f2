#include "node/network/rules/announcements.hpp"

#include "actors/cluster/rules/placement.hpp"
#include "actors/controllers/load_balancer/load_balancer.hpp"
#include "node/network/rules/cards.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::network {
namespace {

struct LiveNodes {
  static constexpr std::string_view sources[] = {cluster::members_prefix};
  static LiveNodes derive(const objects::View& view) {
    LiveNodes nodes;
    nodes.members = cluster::members_of(view.snapshot());
    nodes.names = cluster::live_nodes(nodes.members);
    for (const auto& name : nodes.names)
      if (const auto ip = parse_ipv4(nodes.members.at(name).host)) nodes.ips[name] = *ip;
    return nodes;
  }
  cluster::Members members;
  std::vector<NodeName> names;
  std::map<NodeName, uint32_t> ips;
};

// The networks of the members that have published theirs.
struct NodeNetworks {
  static constexpr std::string_view sources[] = {cluster::members_prefix, "/nodes/"};
  static NodeNetworks derive(const objects::View& view) {
    NodeNetworks all;
    for (const auto& [name, member] : cluster::members_of(view.snapshot())) {
      const auto node = view.get<core::Node>("", name);
      const auto* text = node ? node->metadata.annotations.get(networks_annotation) : nullptr;
      if (!text) continue;
      auto& networks = all.by_node[name];
      for (const auto part : split_at(*text, ','))
        if (const auto range = parse_ipv4_range(part)) networks.push_back(*range);
    }
    return all;
  }

  // Removes the nodes without a card in the network of `ip`, if another node has one.
  void keep_attached(uint32_t ip, std::vector<NodeName>& nodes) const {
    const auto is_attached = [&](const NodeName& name) {
      return by_node.contains(name) &&
             std::ranges::any_of(by_node.at(name),
                                 [&](const auto& range) { return contains(range, ip); });
    };
    if (std::ranges::any_of(nodes, is_attached))
      std::erase_if(nodes,
                    [&](auto& name) { return by_node.contains(name) && !is_attached(name); });
  }

  std::map<NodeName, std::vector<Ipv4Range>> by_node;
};

// Removes the nodes without a ready endpoint. If no endpoint is ready, the draining ones count.
void keep_serving_nodes(const IndexedService& entry, std::vector<NodeName>& nodes) {
  std::set<std::string> ready, draining;
  for (const auto& [key, slice] : entry.slices)
    for (const auto& endpoint : slice.endpoints) {
      if (endpoint.ready)
        ready.insert(endpoint.node);
      else if (endpoint.draining)
        draining.insert(endpoint.node);
    }
  const auto& serving = ready.empty() ? draining : ready;
  std::erase_if(nodes, [&](const auto& name) { return !serving.contains(name); });
}

}  // namespace

Announcements announced_by(const std::string& node, const objects::View& view,
                           const ServiceIndex& services, bool cut_off) {
  Announcements out;
  const auto live = view.derived<LiveNodes>();
  const auto networks = view.derived<NodeNetworks>();
  const auto assigned = view.derived<controllers::LoadBalancerAddresses>();
  std::set<uint32_t> placed;  // several Services can share an address
  for (const auto& [id, ip] : assigned->by_service) {
    const auto* entry = services.find(id);
    if (!entry) continue;
    auto candidates = live->names;
    if (entry->service->spec.externalTrafficPolicy == "Local")
      keep_serving_nodes(*entry, candidates);
    if (candidates.empty() || !placed.insert(ip).second) continue;
    networks->keep_attached(ip, candidates);
    if (cut_off && candidates.size() > 1) continue;
    candidates = cluster::prefer_unstalled(std::move(candidates), live->members);
    const NodeName owner = cluster::host_of(print_ipv4(ip), candidates);
    std::erase(candidates, owner);
    if (owner == node)
      out.own.insert(ip);
    else if (live->ips.contains(owner) && cluster::host_of(print_ipv4(ip), candidates) == node)
      out.standby[ip] = live->ips.at(owner);
  }
  return out;
}

}  // namespace shoal::network
