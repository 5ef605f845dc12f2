#pragma once
// Reads the processes of a cgroup, which is given as a folder below /sys/fs/cgroup.
// A cgroup that does not exist has none.

#include <string>
#include <vector>

#include "node/guard/process_id.hpp"

namespace shoal::chaos {

// Includes the processes of sub-groups. The oldest process comes first.
std::vector<guard::ProcessId> cgroup_members(const std::string& folder);

}  // namespace shoal::chaos
