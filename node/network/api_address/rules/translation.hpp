#pragma once
// The API address is on no interface, because the kernel would then answer ARP requests for it even
// if shoald hangs. Instead, every node translates the packets that reach it. Pure.

#include "node/network/rules/addresses.hpp"
#include "node/network/rules/table.hpp"

namespace shoal::network {

// Returns rules that direct the TCP `ports` of the address to this node, and drop the others. While
// the node `serves`, its own programs and pods connect to it; otherwise they reach the owner like
// any other client.
Items api_address_items(uint32_t address, const LocalNode& node, const std::vector<uint16_t>& ports,
                        bool serves);

}  // namespace shoal::network
