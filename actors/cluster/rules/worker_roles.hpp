#pragma once
// Decides which nodes have a replica and which are workers, and what the record of a worker may
// contain. Nothing that a worker says about itself is trusted. Pure.
//
// - A node that joins gets a replica, unless it or its token asks for none, or there are
//   replicas_max already.
// - Afterwards, its record decides. Only an administrator turns a worker into a replica, and no
//   replica becomes a worker, because it knows the keys.

#include <set>

#include "actors/cluster/rules/member.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::cluster {

inline constexpr std::string_view admissions_key = "shoal.dev/admissions/cluster";

// Sets the role of a node that joins, or that returns with a new log.
Member with_joining_role(Member joining, const Members& known);
// Sets the role that `known` contains for this member, if any.
Member with_known_role(Member self, const Members& known);

// Adds a guard to a transaction that adds or promotes a member. If several such transactions were
// planned on the same state, at most one commits. Simultaneous requests therefore cannot exceed the
// limits of replicas and members.
void serialize_admission(log::Transaction& transaction, const store::Snapshot& state);

// Returns `record` with the addresses, the zone and the program of `wanted`. The number of
// simulated nodes grows only up to `simulated_nodes_max`. Returns forbidden for malformed values,
// and conflict for an address of another member.
[[nodiscard]] Result<Member> updated_worker(Member record, Member wanted, const Members& members,
                                            uint32_t simulated_nodes_max);

// Returns the record of this node with a replica. It is unchanged if the node has one already.
[[nodiscard]] Result<Member> promoted(const Members& members, const NodeName& name);

// Returns the replica among `candidates` that a worker follows, or "" if there is none. Prefers
// live replicas, and then those in the node's zone. Workers spread evenly over equal replicas.
NodeName choose_upstream(const Members& members, const Member& self,
                         const std::set<NodeName>& candidates);

// All nodes derive routes, tunnels and firewall rules from a worker's address, so the worker must
// prove that it has the address: only a join sets it, and that connection must come from it.
// Returns forbidden unless the `host` of this record may be stored. `source` is the remote address
// of the connection, with or without a port. updated_worker() compares it with other members.
[[nodiscard]] Status check_worker_host(const store::Snapshot& state, const Member& worker,
                                       std::string_view source);

}  // namespace shoal::cluster
