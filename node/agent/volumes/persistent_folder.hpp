#pragma once
// Prepares the folder of a persistent volume. Blocks.

#include "node/agent/lifecycle/volume_files.hpp"

namespace shoal::agent {

// Creates the folder if the plan allows it. If it does not belong to the plan's group, or with
// check_all_files, gives it and its content to that group. Never follows symbolic links inside the
// folder.
Status prepare_persistent_folder(const VolumePlan& plan);

}  // namespace shoal::agent
