#pragma once
// Measures the disk space that folders and processes use. All functions block on the file system,
// and skip what they cannot read.

#include <sys/types.h>

#include "node/agent/resources/eviction/victims.hpp"

namespace shoal::agent {

// Visits every file. If `only_on` is given, a folder on another device counts as empty.
DiskUsage usage_below(const std::string& folder, std::optional<dev_t> only_on = {});

// Returns the folders of the writable layers that containerd has mounted, by container id.
std::map<std::string, std::string> mounted_layers();

// A deleted file is in no folder, but it keeps its space while a process has it open or mapped.
struct DeletedFiles {
  DiskUsage on_device;
  DiskUsage in_layers;  // on the root file system of a process, unless that is `device`
};
// Looks at no more than 200,000 descriptors and mappings. Each file counts once.
DeletedFiles deleted_files_of(const std::vector<pid_t>& processes, dev_t device);

}  // namespace shoal::agent
