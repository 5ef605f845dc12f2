#pragma once
// Ceph buffers what a client sends before it authenticates the client. So the packet filter lets
// only the nodes that may mount volumes reach its ports. Ceph listens only at the IPv4 address of
// its node. Pure.

#include <optional>
#include <set>

#include "node/network/rules/table.hpp"

namespace shoal::replicated {

// No set may be empty.
struct PortAccess {
  std::set<uint32_t> servers;  // the addresses of the nodes that may run Ceph's daemons
  std::set<uint32_t> clients;  // the addresses of the nodes that may connect to them
  std::set<uint32_t> users;    // the user IDs that may connect from this machine
  // The address of this node, if one of its interfaces has it.
  std::optional<uint32_t> own = {};
};

// Returns the content of the table `shoal-ceph`, which every node needs.
network::Items port_rules(const PortAccess& access);

}  // namespace shoal::replicated
