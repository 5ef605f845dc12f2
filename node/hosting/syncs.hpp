#pragma once
// The parts of a node that change its machine: its network and the folders of its volumes.

#include <memory>

#include "node/hosting/agents.hpp"
#include "node/options/options.hpp"
#include "node/state/state.hpp"
#include "node/sync/sync.hpp"

namespace shoal::node {

// The Syncs write through the node's own agent. The arguments must outlive the result.
Result<std::unique_ptr<Syncs>> open_syncs(const Options& options, const SyncSetup& setup,
                                          const State& state, const Agents& agents,
                                          const Clock& clock);

}  // namespace shoal::node
