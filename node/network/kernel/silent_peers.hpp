#pragma once
// Ends connections to machines that are gone, long before TCP would give up on them.

#include <sys/types.h>

#include <cstdint>
#include <set>

namespace shoal::network {

// Finds the TCP connections of a user's processes to these addresses, and opens another connection
// to each address. Where nothing accepts or refuses it within 600 ms, it aborts the user's
// connections, and returns their number. Needs CAP_NET_ADMIN. Blocks.
size_t end_connections_to_silent(const std::set<uint32_t>& ips, uid_t user);

}  // namespace shoal::network
