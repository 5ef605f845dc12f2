#pragma once
// Decides which live member hosts each controller shard, with rendezvous hashing. When a member
// joins or fails, only its own shards move. All nodes compute the same result from the same list of
// members. Pure.

#include <map>
#include <string>
#include <vector>

#include "actors/cluster/rules/member.hpp"

namespace shoal::cluster {

// Maps shards to nodes. Empty if no member is alive.
using Assignment = std::map<std::string, NodeName>;
Assignment hosts(const std::vector<std::string>& shards, const std::vector<NodeName>& live);

// "" if no member is alive.
NodeName host_of(std::string_view shard, const std::vector<NodeName>& live);

// Returns the members that serve clients and are not declared dead, with the workers.
std::vector<NodeName> live_nodes(const Members& members);

// Returns the members with a replica that are not declared dead.
std::vector<NodeName> live_members(const Members& members);

// Returns the candidates for a duty that do not stand back. If all of them do, returns all, so that
// the duty has a host. The candidates must be members.
std::vector<NodeName> prefer_unstalled(std::vector<NodeName> candidates, const Members& members);

// Returns the members that can host shards and other duties.
std::vector<NodeName> shard_hosts(const Members& members);

}  // namespace shoal::cluster
