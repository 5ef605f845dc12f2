#pragma once
// The WireGuard device of this network namespace, and the routing rules that lead into it. All
// functions block and need CAP_NET_ADMIN.

#include "node/network/rules/tunnel_rules.hpp"
#include "schema/base/result.hpp"

namespace shoal::network {

// The routing tables of the tunnel: `ip route show table 115`.
inline constexpr uint8_t tunnel_pods_table = 115, tunnel_hosts_table = 116;

// Creates the device with the kernel's module. Returns false if the kernel has none.
Result<bool> create_kernel_tunnel();
// Brings the device up with this MTU and address, and returns its index.
Result<uint32_t> set_up_tunnel(uint32_t mtu, uint32_t ip);
// Adds the rules that are missing, and deletes those of other ports: `ip rule show`.
Status set_tunnel_routing(const BypassPorts& bypass);

}  // namespace shoal::network
