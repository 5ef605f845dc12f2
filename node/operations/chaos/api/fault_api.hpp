#pragma once
// Answers authorized requests for the resource `faults` (docs/reference/faults.md). It reads only
// the local replica and asks the nodes directly, so it works without a quorum.

#include "actors/api/server/setup.hpp"
#include "actors/chaos/faults/ledger.hpp"
#include "node/operations/chaos/api/ask_nodes.hpp"

namespace shoal::node {

// Returns the peers and pods that faults of this node can name.
chaos::Targets targets_of(const NodeName& node, std::vector<NodeName> members, objects::View view);

// Never blocks. `done` is called once, on any thread.
void answer_faults(const FaultNodes& nodes, const api::ApiSetup& setup, api::Call call,
                   std::string_view accept, std::function<void(api::Answer)> done);

}  // namespace shoal::node
