#pragma once
// Finds the folder of this node that belongs to a claim. Pure.

#include "node/agent/lifecycle/volume_files.hpp"
#include "storage/objects/view.hpp"

namespace shoal::agent {

// CSI and NFS volumes are an error here: node/agent/plugins sets them up. Local-path volumes are
// below `volumes_dir`. The error says what the pod is waiting for.
Status plan_claimed_volume(const objects::View& view, const core::Pod& pod,
                           const core::Volume& volume, const std::string& volumes_dir,
                           VolumePlan& plan);

// Whether the error only says that a replicated volume is being attached, with no known problem.
bool is_mount_pending(const Status& error);

inline constexpr std::string_view replicated_volumes_prefix = "shoal.dev/replicatedvolumes/";

// Returns the keys of the pod's claims in the store and, if it has any, replicated_volumes_prefix.
std::vector<std::string> claim_keys(const core::Pod& pod);

}  // namespace shoal::agent
