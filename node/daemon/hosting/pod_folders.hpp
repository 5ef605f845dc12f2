#pragma once
// Determines where a node keeps the files of its pods. With containerd, that is below
// --kubelet-dir, outside of the data directory. Two symbolic links tie the folders together:
// DATA/cri/kubelet and KUBELET/shoal-data. Blocks on the disk.

#include "node/options/options.hpp"

namespace shoal::daemon {

std::string pods_folder(const options::Options& options);
std::string cri_folder(const options::Options& options);  // exists while the node uses containerd

// Whether pods are left that this node has started with the runtime.
bool has_sandboxes(const options::Options& options, options::RuntimeChoice runtime);
// A node deletes the folders of pods that it does not know. So this returns `invalid` if another
// node uses --kubelet-dir, and also if this node still has pods in another one. Writes no files.
Status check_kubelet_folder(const options::Options& options);
// Records the runtime and the folders that the node uses from now on.
Status claim_folders(const options::Options& options);

}  // namespace shoal::daemon
