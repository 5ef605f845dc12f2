#pragma once
// Prepares the folder of a persistent volume. Blocks.

#include <functional>

#include "node/agent/lifecycle/volume_files.hpp"

namespace shoal::agent {

// Creates the folder if the plan allows it. If it does not belong to the plan's group, or with
// check_all_files, gives it and its content to that group. Never follows symbolic links inside the
// folder. Files below 128 levels are an error, unless the folder already belongs to the group.
// Stops with an error as soon as `is_cancelled` returns true.
Status prepare_persistent_folder(const VolumePlan& plan,
                                 const std::function<bool()>& is_cancelled = {});

// Returns an error if the folder of a persistent volume has vanished. A runtime would create an
// empty one for the next container.
Status check_persistent_folders(const std::vector<VolumePlan>& plans);

// Removes the group from the persistent volumes whose files must be visited, which can take
// minutes. Returns plans that do this step for folders that exist by then.
std::vector<VolumePlan> split_off_group_changes(std::vector<VolumePlan>& plans);

}  // namespace shoal::agent
