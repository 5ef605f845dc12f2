#pragma once
// Restores the machines of a cluster from a backup. Their pods, volumes, images and settings stay.

#include "tools/machines/install/creation.hpp"
#include "tools/machines/install/rules/machine_checks.hpp"

namespace shoal::install {

// Checks the machines, and does a trial restore of `request.backup`. Stops no node.
Status check_restoration(remote::Machine& first, FactsList all_facts, const CreateRequest& request);

// Returns the token that each machine needs to get its role back. Only the first machine is asked,
// because a worker could claim to have a replica. It keeps the answer until finish_restoration(),
// so that an interrupted command can be repeated.
Result<std::vector<TokenRole>> former_roles(remote::Machine& first, FactsList all_facts);

// Stops the node, and moves its log and its state to DATA/before-restore-TIME.
Status set_state_aside(remote::Machine& machine);
// Fills the data directory from the backup. The node stays stopped.
Status restore_first_node(remote::Machine& first, const CreateRequest& request);
Status finish_restoration(remote::Machine& first);

}  // namespace shoal::install
