#pragma once
// Prepares the folder of a persistent volume. Blocks.

#include <functional>

#include "node/agent/lifecycle/volume_files.hpp"

namespace shoal::agent {

// Creates the folder if the plan allows it. Changes the group of the folder and its content to that
// of the plan, if the folder has another group or check_all_files is set. Never follows symbolic
// links inside the folder. Files deeper than 128 levels are an error, unless the folder already
// belongs to the group. Stops with an error as soon as `is_cancelled` returns true.
Status prepare_persistent_folder(const VolumePlan& plan,
                                 const std::function<bool()>& is_cancelled = {});

// Returns an error if the folder of a persistent volume has vanished. A runtime would create an
// empty one for the next container.
Status check_persistent_folders(const std::vector<VolumePlan>& plans);

// Changing the group of a persistent volume can take minutes. This function removes such changes
// from `plans`, and returns them as separate plans, to be applied when the folders exist.
std::vector<VolumePlan> split_off_group_changes(std::vector<VolumePlan>& plans);

}  // namespace shoal::agent
