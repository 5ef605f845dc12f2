#pragma once
// The parts of a node that change its machine: its network and the folders of its volumes.

#include <memory>

#include "node/base/state/state.hpp"
#include "node/base/sync/sync.hpp"
#include "node/daemon/hosting/agents.hpp"
#include "node/network/api_address/api_address.hpp"
#include "node/options/options.hpp"

namespace shoal::daemon {

// The Syncs write through the node's own agent. The references must outlive the result. The result
// also contains the Syncs in `others`.
Result<std::unique_ptr<node::Syncs>> open_syncs(
    const options::Options& options, const node::SyncSetup& setup, const node::State& state,
    const Agents& agents, const Clock& clock,
    const std::shared_ptr<network::ApiAddress>& api_address, std::vector<node::SyncSpec> others);

}  // namespace shoal::daemon
