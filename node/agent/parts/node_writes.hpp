#pragma once
// Plans the writes of a node as the user system:node:<name>, with the rules for client requests.
// They have the node's epoch as a precondition, so they are refused after it was raised. Pure.

#include "node/agent/parts/setup.hpp"
#include "storage/objects/plan.hpp"

namespace shoal::agent {

inline constexpr Duration write_timeout = 30s;

// Returns nothing if the stored object already is as requested.
Result<std::optional<log::Transaction>> plan_as_node(const AgentSetup& setup, NodeEpoch epoch,
                                                     const objects::View& view,
                                                     const objects::Operation& operation,
                                                     WallTime now, uint64_t seed);

}  // namespace shoal::agent
