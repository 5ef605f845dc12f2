#pragma once
// The addresses at which clients reach a node. See docs/how-to/external-addresses.md. Pure.

#include <algorithm>
#include <span>

#include "schema/base/ipv4.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::cluster {

// The ExternalIP that the node has added to its status. It removes no other one.
inline constexpr const char* external_address_annotation = "shoal.dev/external-address";
// The ports of shoald, and those that load balancers ask for and that the machine needs itself:
// "53/UDP,80/TCP". Only nodes with this annotation serve load balancers at their own addresses.
inline constexpr const char* used_ports_annotation = "shoal.dev/used-ports";

// The first IPv4 address of each type in the status of a Node. Empty: it has none.
struct NodeAddresses {
  std::string internal, external;
  bool operator==(const NodeAddresses&) const = default;
};

inline NodeAddresses addresses_of(const core::Node& node) {
  const auto first = [&](std::string_view type) {
    for (const auto& each : node.status.addresses)
      if (each.type == type && parse_ipv4(each.address)) return each.address;
    return std::string();
  };
  return {first("InternalIP"), first("ExternalIP")};
}

// Returns the addresses to give to clients, each once. If any node has an external address, the
// nodes without one are left out, because outside clients would wait for them in vain.
inline std::vector<std::string> addresses_to_publish(std::span<const NodeAddresses> nodes) {
  const bool has_external =
      std::ranges::any_of(nodes, [](const auto& node) { return !node.external.empty(); });
  std::vector<std::string> all;
  for (const auto& node : nodes) {
    const std::string& address = has_external ? node.external : node.internal;
    if (!address.empty() && std::ranges::count(all, address) == 0) all.push_back(address);
  }
  return all;
}

}  // namespace shoal::cluster
