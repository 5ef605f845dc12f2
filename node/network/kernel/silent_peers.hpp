#pragma once
// Ends connections to machines that are gone, long before TCP would give up on them.

#include <sys/types.h>

#include <cstdint>
#include <set>

namespace shoal::network {

// Finds the TCP connections of a user's processes to these addresses, and opens another connection
// to each address. If an address neither accepts nor refuses it within 600 ms, aborts the user's
// connections to that address. Returns the number of aborted connections. Needs CAP_NET_ADMIN.
// Blocks.
size_t end_connections_to_silent(const std::set<uint32_t>& ips, uid_t user);

}  // namespace shoal::network
