#pragma once
// The nodes of a local cluster have addresses that exist only in its network namespaces. From the
// host, packets to them would follow the default route and leave the machine. Call one of these
// functions before you connect to an address that a user or a file has named.

#include <string>

#include "schema/base/result.hpp"

namespace shoal::local {

// Returns unavailable if a local cluster could have this address, and the calling thread has only
// the default route to it.
Status check_route(const std::string& host);

// If a node of a local cluster has this address, moves the calling thread into the network of that
// node. Otherwise, the same as check_route().
Status reach(const std::string& host);

// `table` has the format of /proc/net/route. The default route does not count. Pure.
bool has_specific_route(const std::string& table, uint32_t address);

}  // namespace shoal::local
