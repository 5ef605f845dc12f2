#pragma once
// Tests the paths to other machines. The functions block for at most about two seconds.

#include "node/network/rules/path_rules.hpp"
#include "schema/base/time.hpp"

namespace shoal::network {

// Finds the largest packets that reach each key of `expected`, with ICMP echo requests. It does not
// rely on ICMP errors, which switches and many tunnels do not send. The values of `expected` are
// the last results, or 0. The result omits machines that do not answer. Needs CAP_NET_RAW.
PathMtus measure_mtus(const PathMtus& expected, uint32_t own_ip, uint32_t interface_mtu);

// Tries to open TCP connections, all at once, and closes them. Returns 0 or an errno for each one:
// ECONNREFUSED means that the machine has answered.
std::vector<int> try_connections(const std::vector<Address>& targets, Duration timeout);

}  // namespace shoal::network
