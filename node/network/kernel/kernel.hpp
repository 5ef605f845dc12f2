#pragma once
// Changes the network namespace of this process. All functions block and need CAP_NET_ADMIN.

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <set>
#include <span>

#include "node/network/rules/addresses.hpp"
#include "node/network/rules/table.hpp"
#include "schema/base/result.hpp"

namespace shoal::network {

inline constexpr const char* nft_path = "/usr/sbin/nft";

// Applies the changes of the table in one transaction. With `verify`, restores a table that another
// program has flushed or deleted. After an error, the next call replaces the whole table.
Status apply_table(Table& table, bool verify);
// Whether this chain exists and is not empty.
bool has_rules(const Table& table, const std::string& chain);

struct Route {
  Ipv4Range destination;
  uint32_t gateway = 0;  // 0: directly through the interface that has the node's address
  uint32_t tunnel = 0;   // the index of the VXLAN device, if the gateway is reached through it
  bool unreachable = false;
  std::optional<uint32_t> mtu = {};  // 0: that of the interface. Not set: it stays as it is
  uint32_t device = 0;               // the index of the WireGuard device, which needs no gateway
  uint32_t source = 0;               // with `device`: the address that this machine sends from
  bool leads_like(const Route& other) const {
    return destination == other.destination && gateway == other.gateway && tunnel == other.tunnel &&
           unreachable == other.unreachable && device == other.device && source == other.source;
  }
};

inline constexpr uint8_t main_table = 254;

// Adds the routes that are missing and deletes others that shoal has added. Never changes routes of
// other programs. Tries all routes, and returns the first error.
Status set_routes(std::span<const Route> wanted, uint32_t node_ip, uint8_t table = main_table);
Result<PodRoutes> pod_routes(const Ipv4Range& pod_range);
// Creates the VXLAN device and returns its index. Without `wanted`, deletes it and returns 0.
Result<uint32_t> set_vxlan_device(const LocalNode& node, bool wanted);
Status add_loopback_address(uint32_t ip);
bool kernel_has_ipv6();
Status enable_forwarding();
// Makes nftables see the packets that bridges forward.
Status enable_bridge_filter();

// Deletes tracked UDP flows. `is_stale` gets their destination before and after translation.
Status delete_udp_flows(const std::function<bool(Address original, Address translated)>& is_stale);

// Ends connections to machines that are gone, long before TCP would give up on them.
// Finds the TCP connections of a user's processes to these addresses, and opens another connection
// to each address. If an address neither accepts nor refuses it within 600 ms, aborts the user's
// connections to that address. Returns the number of aborted connections.
size_t end_connections_to_silent(const std::set<uint32_t>& ips, uid_t user);

}  // namespace shoal::network
