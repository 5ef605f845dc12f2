#pragma once
// Decides which address a worker may have. All nodes derive routes, tunnels and firewall rules from
// it, so the worker must show that it has the address: only a join sets it, and that connection
// must come from it. Pure.

#include "actors/cluster/rules/member.hpp"

namespace shoal::cluster {

// Returns forbidden unless the `host` of this record may be stored. `source` is the remote address
// of the connection, with or without a port. updated_worker() compares it with other members.
[[nodiscard]] Status check_worker_host(const store::Snapshot& state, const Member& worker,
                                       std::string_view source);

// Whether the join was refused only because it came from another address.
bool refuses_source(const Status& refusal);

}  // namespace shoal::cluster
