#pragma once
// Decides which node receives the traffic for each address of a load balancer. Pure.

#include "node/network/rules/service_index.hpp"

namespace shoal::network {

struct Announcements {
  std::set<uint32_t> own;
  // The addresses that move to this node if their node dies, each with the IP address of that node.
  std::map<uint32_t, uint32_t> standby;
};

// Returns the addresses of `node`. All nodes that have the same view agree. An address moves only
// if its node dies, stalls or loses the endpoints that it needs, or if a node joins or returns.
// Nodes with a card in the network of an address are preferred. A node that is `cut_off` from the
// leader keeps only the addresses that no other node can take, because its view is outdated.
Announcements announced_by(const std::string& node, const objects::View& view,
                           const ServiceIndex& services, bool cut_off = false);

}  // namespace shoal::network
