#pragma once
// Creates and removes the mounts below the folder of a pod. Needs root, and the container runtime
// must share this process's mount namespace. Blocks on the disk. Thread safe for different pods.

#include <set>

#include "node/agent/lifecycle/volume_files.hpp"

namespace shoal::agent {

// Mounts a tmpfs for each volume that belongs in memory and has none yet.
Status mount_memory_volumes(const std::vector<VolumePlan>& plans, const std::string& pod_dir);

// Mounts the folder of each persistent volume at its alias, where backup tools look for it.
Status mount_aliases(const std::vector<VolumePlan>& plans, const std::string& pod_dir);

// Does not access the file system that is mounted there, so it cannot hang.
bool is_mount_point(const std::string& path);

// Creates the missing subPaths of a container. Returns `invalid` if a symbolic link leads out of
// the volume. With `pin`, each subPath is also mounted below pinned_sub_paths, and the spec then
// names that path, because other containers can replace a subPath with a link at any time.
Status prepare_sub_paths(runtime::ContainerSpec& spec, const std::string& pod_dir, bool pin);

// Returns the paths of the remote volumes that prepare_sub_paths() would access. Does not block.
std::set<std::string> remote_volumes_with_sub_paths(const runtime::ContainerSpec& spec,
                                                    const std::vector<VolumePlan>& plans);

// Returns true if nothing is mounted at or below the folder any more.
bool unmount_below(const std::string& folder);

}  // namespace shoal::agent
