#pragma once
// Ceph buffers what a client sends before it authenticates the client. So the packet filter lets
// only the nodes that may mount volumes reach its ports. Ceph listens only at the IPv4 address of
// its node. Pure.

#include <optional>
#include <set>

#include "actors/cluster/rules/member.hpp"
#include "node/network/rules/table.hpp"
#include "schema/kinds/replicated/replicated.hpp"

namespace shoal::replicated {

// No set may be empty.
struct PortAccess {
  std::set<uint32_t> servers;  // the addresses of the nodes that may run Ceph's daemons
  std::set<uint32_t> clients;  // the addresses of the nodes that may connect to them
  std::set<uint32_t> users;    // the user IDs that may connect from this machine
  // The address of this node, if one of its interfaces has it.
  std::optional<uint32_t> own = {};
};

struct PortInput {
  const StoragePoolStatus& pool;
  cluster::Members members;
  NodeName node;
  std::set<NodeName> writers;    // the nodes that have a volume, or the label that allows one
  std::set<uint32_t> users;      // as in PortAccess
  bool has_own_address = false;  // false if a router translates the node's address
};

PortAccess decide_ports(const PortInput& input);

// Returns the content of the table `shoal-ceph`, which every node needs.
network::Items port_rules(const PortAccess& access);

}  // namespace shoal::replicated
