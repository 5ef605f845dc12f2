#pragma once
// Computes the nftables table `shoal-firewall`, which marks the packets that other programs'
// firewalls must admit. It opens no port of the machine to the outside or to other nodes, except
// those of the tunnel and of the health checks of load balancers. Pure.

#include <set>

#include "node/network/rules/service_rules.hpp"

namespace shoal::network {

Items admit_marks(const LocalNode& node, const ClusterRanges& ranges,
                  const std::set<uint16_t>& health_ports);

}  // namespace shoal::network
