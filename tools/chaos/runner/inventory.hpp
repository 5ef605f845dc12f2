#pragma once
// Reads the state of a cluster that a run needs for its decisions. The functions block for a few
// seconds at most. Thread safe.

#include <span>

#include "tools/chaos/plan/targets.hpp"
#include "tools/chaos/workload/connections.hpp"

namespace shoal::chaos {

// Returns the members, sorted by name and without labels. Needs no quorum.
Result<std::vector<InventoryNode>> fetch_members(Connections& connections,
                                                 std::stop_token stop = {});

// Updates `cluster` with the current nodes, and with the labels, actors and pods that these steps
// select, and with the PodDisruptionBudgets.
Status update_inventory(std::span<const GameStep> steps, Connections& connections,
                        ClusterInventory& cluster);

// Returns the owner reference that is marked as the controller, or null.
json::Value controller_reference(const json::Value& object);
// Whether the pod has succeeded, has failed or is being deleted.
bool is_ended_or_terminating(const json::Value& pod);
// Converts a LabelSelector to the syntax of a query.
std::string selector_query(const json::Value& selector);
// `selector` has that syntax. An invalid one matches nothing.
bool matches_labels(const std::string& selector, const json::Value& object);
// Returns the items of a list. `target` is its path, with an optional query.
Result<json::Array> list_items(Connections& connections, const std::string& target);

// Returns what is wrong, such as "n2 is stalled", or an empty text.
std::string health_problems(const std::vector<InventoryNode>& nodes);

}  // namespace shoal::chaos
