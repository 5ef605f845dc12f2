#pragma once
// The files that a container sees. Volumes must appear at any path without changing the node, so
// the root is a tmpfs into which the node's files are mounted. They are read-only, because a
// manifest that was written for an image would otherwise overwrite them by accident. That is no
// isolation: root can mount them again. Everything ends with the container's mount namespace.

#include <string>
#include <vector>

#include "node/runtime/spec.hpp"

namespace shoal::shim {

struct RootFsSpec {
  std::string folder;  // the root is built here before the process enters it
  // The node's folders that contain the volumes of pods. They are left out, because a copy of a
  // volume's mount would keep that volume in use after its pod has ended.
  std::vector<std::string> hidden;
  std::vector<runtime::Mount> mounts;  // a later one may lie inside an earlier one
  std::string working_dir;             // created if it is missing; may be empty
};

// Builds the file system and makes it the root of this process, which must have a mount namespace
// of its own. On failure, sets `error` and returns false.
bool enter_root_fs(const RootFsSpec& spec, std::string& error);

}  // namespace shoal::shim
