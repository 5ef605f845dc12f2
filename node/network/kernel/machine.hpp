#pragma once
// Reads and tunes the network namespace of the calling thread. All functions block.

#include "node/network/rules/cards.hpp"
#include "schema/base/result.hpp"

namespace shoal::network {

Result<std::vector<Card>> list_cards();
// Returns the unicast routes of all tables, except those that shoal has added.
Result<std::vector<KernelRoute>> list_foreign_routes();
// Returns the route that a packet to `ip` takes.
Result<KernelRoute> route_to(uint32_t ip);

// Returns the MTU for the pods of the node with this address, or 0 if no real interface has it.
// `header_bytes` are those of the tunnel.
uint32_t pod_mtu(const std::string& node_ip, uint32_t header_bytes);

// Adapts connection tracking and TCP to the work of a node, as far as the kernel permits. The
// settings are listed in docs/reference/networking.md.
void tune_kernel();
// Turns a strict reverse-path filter of this card into a loose one. The strict one would expect all
// packets of other nodes in the tunnel, also those that carry the tunnel.
void loosen_reverse_path_filter(const std::string& card);

}  // namespace shoal::network
