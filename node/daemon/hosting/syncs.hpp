#pragma once
// The parts of a node that change its machine: its network and the folders of its volumes.

#include <memory>

#include "node/base/state/state.hpp"
#include "node/base/sync/sync.hpp"
#include "node/daemon/hosting/agents.hpp"
#include "node/network/api_address/api_address.hpp"
#include "node/options/options.hpp"

namespace shoal::node {

// The Syncs write through the node's own agent. The references must outlive the result. The result
// also contains the Syncs in `others`.
Result<std::unique_ptr<Syncs>> open_syncs(const Options& options, const SyncSetup& setup,
                                          const State& state, const Agents& agents,
                                          const Clock& clock,
                                          const std::shared_ptr<network::ApiAddress>& api_address,
                                          std::vector<SyncSpec> others);

}  // namespace shoal::node
