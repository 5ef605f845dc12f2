#pragma once
// Writes the volumes of a pod. All files of a volume change at the same time: they are in a folder
// for each version, ..data is a link to the current one, and each file is a link through ..data.
// Readers therefore see either all old or all new files. Blocks on the disk. Thread safe for
// different pods.

#include <functional>
#include <string>
#include <vector>

#include "node/agent/lifecycle/volume_files.hpp"
#include "schema/base/status.hpp"

namespace shoal::agent {

// Deletes a folder of any depth, as far as possible, with a bounded number of open files. Symbolic
// links are not followed. Nothing may be mounted below the folder. Blocks on the disk.
// `should_pause` may be empty. It is called after each step. If it returns true, this function
// returns false, and a later call continues the work.
bool remove_tree(const std::string& path, const std::function<bool()>& should_pause = {});

// Can be repeated; files without changes are not touched. Returns unavailable if a disk operation
// failed (try again), and invalid if a host path has the wrong type.
Status write_volumes(const std::vector<VolumePlan>& plans, const std::string& pod_dir);

// Deletes the emptyDir volumes of a pod that will never run again, and optionally its logs.
void release_storage(const std::string& pod_dir, bool logs);

// Returns the pods that have a folder below `pods_dir`.
std::vector<Uid> pods_with_files(const std::string& pods_dir);

// Deletes the pod's folder with its volumes and logs. Symbolic links are not followed. The folder
// stays if something below it cannot be unmounted, or until CSI drivers have released their
// volumes.
void remove_pod_folder(const std::string& pod_dir);

}  // namespace shoal::agent
