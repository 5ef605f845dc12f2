#pragma once
// Computes the nftables table `shoal-tunnel`, which keeps the traffic between nodes inside the
// tunnel, and closes the ports that only the cluster needs; see docs/internals/tunnel.md. Pure.

#include <set>

#include "node/network/rules/service_rules.hpp"

namespace shoal::network {

// Marks the answers of a connection that another node has opened from outside the tunnel, such as
// one to the public address of the Ingress. They must take the same way back.
inline constexpr uint32_t outside_mark = 0x80;

// The TCP ports whose connections between nodes stay outside the tunnel. They are encrypted anyway,
// and they must work while the tunnel does not.
struct BypassPorts {
  std::set<uint16_t> own;     // at which this node listens
  std::set<uint16_t> remote;  // to which it connects
  bool operator==(const BypassPorts&) const = default;
};
BypassPorts bypass_ports(const LocalNode& node, const ClusterRanges& ranges);

// Returns the other nodes that have pods.
std::vector<ClusterRanges::Node> tunnel_nodes(const LocalNode& node, const ClusterRanges& ranges);

// `card` is the name of the interface that has the node's address.
Items tunnel_rules(const LocalNode& node, const ClusterRanges& ranges, const std::string& card);
Items ipv6_tunnel_rules(const LocalNode& node);
// For a node that does not know the other nodes yet: no packet of a pod leaves it.
Items closed_tunnel_rules(const LocalNode& node);

}  // namespace shoal::network
