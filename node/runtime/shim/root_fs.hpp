#pragma once
// The root file system of a container: the host's file system below an overlay whose upper layer is
// a small tmpfs. Any mountPath can be created in it, and nothing that the container writes outside
// its volumes reaches the host. No cleanup is needed, because everything disappears with the
// container's mount namespace. Must be called in the container's mount and PID namespaces.

#include <string>
#include <vector>

#include "node/runtime/spec.hpp"

namespace shoal::shim {

// Limit for files that a container writes outside its volumes. They use memory of the container.
inline constexpr int64_t writable_layer_bytes_max = 256 << 20;

struct RootFsSpec {
  std::string folder;  // the shim's folder; the container's root is mounted at <folder>/fs
  // Paths that appear as empty folders in the container (the node's own data).
  std::vector<std::string> hidden;
  std::string message_file;  // mounted at the termination message path; empty: none
  // Names of files in `folder`. Each is mounted in /etc, unless a volume is mounted at its path.
  std::vector<std::string> etc_files;
  bool user_namespace = false;
  bool host_pid = false;
};

// Builds the file system and makes it the root of this process. On failure sets `error` and returns
// false.
bool enter_root_fs(const RootFsSpec& root_fs, const runtime::ContainerSpec& spec,
                   std::string& error);

}  // namespace shoal::shim
