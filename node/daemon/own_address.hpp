#pragma once
// A node that manages its network sends traffic to its own address, so it runs only while the
// machine has that address. Other nodes may advertise any address, such as that of a NAT.

#include "node/options/options.hpp"

namespace shoal::node {

// If the machine has another address in the network of the advertised one, changes `options` to it.
// Returns `unavailable` if it has no address in that network, so that the guard tries again.
Status follow_own_address(Options& options);

// Whether the machine has lost the address since follow_own_address(). The node must then restart.
bool has_lost_own_address(const Options& options);

}  // namespace shoal::node
