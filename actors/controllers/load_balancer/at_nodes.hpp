#pragma once
// Serves Services of type LoadBalancer at the addresses of the nodes, if there is no pool. Pure.
//
// The status of a Service is the record of its ports. Nodes open only the ports that it lists, and
// no other Service gets these. Tenants cannot write a status, so an edit of their Service takes no
// port from another one. The entries have the ipMode Proxy, so no node captures the packets for the
// address of another node, which a worker can invent.

#include <map>
#include <set>

#include "actors/api/writes/obstacles/load_balancer_rules.hpp"
#include "actors/cluster/rules/node_addresses.hpp"
#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/service.hpp"

namespace shoal::controllers {

using api::port_text;
using api::PortSet;
using api::used_ports;

// Returns the ports that the nodes open for the Service.
PortSet granted_ports(const core::Service& service);
// Returns the ports of its spec, if it could be served at the nodes.
PortSet wanted_ports(const core::Service& service);

// A ready node that serves load balancers.
struct BalancingNode {
  std::string name;
  cluster::NodeAddresses addresses;
  PortSet used;
  bool operator==(const BalancingNode&) const = default;
};

struct AtNodes {
  bool applies = false;              // otherwise, a pool or another controller serves the Service
  std::vector<BalancingNode> nodes;  // whose addresses it may publish
  std::map<std::string, std::string> taken;  // its ports that other Services have, with their names
  std::vector<BalancingNode> replicas;  // where it keeps its ports if none of `nodes` can serve it
};
// `has_config`: the ConfigMap shoal-load-balancers leaves such Services to another controller.
AtNodes observe_at_nodes(const objects::View& view, const core::Service& service, bool has_config);
void plan_at_nodes(const core::Service& service, const AtNodes& observed, WallTime now,
                   objects::Plan& plan);
std::vector<Watch> watches_at_nodes();

}  // namespace shoal::controllers
