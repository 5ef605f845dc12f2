#pragma once
// Creates, uses and removes the cgroups that cgroup_layout.hpp describes. If the machine does not
// provide cgroups, containers run without limits, and the runtime's capabilities report this.

#include <sys/types.h>

#include <string>

#include "node/runtime/shim/protocol/cgroup_layout.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::shim {

CgroupLayout host_cgroups();  // reads /proc/self/mounts
// Returns false and sets `error` if a requested limit cannot be set.
bool make_cgroup(const CgroupLayout& layout, const std::string& cgroup,
                 const runtime::Resources& limits, std::string& error);
// Returns the files and values for the cgroup of every container. With cgroup v2, a container uses
// no swap, and an OOM kill ends all its processes. Files that `parent` lacks are left out.
runtime::Pairs container_cgroup_files(const CgroupLayout& layout, const std::string& parent);
void enter_cgroup(const CgroupLayout& layout, const std::string& cgroup, pid_t pid);
bool was_oom_killed(const CgroupLayout& layout, const std::string& cgroup);
struct CgroupUsage {
  uint64_t cpu_ns = 0;
  uint64_t working_set_bytes = 0;  // as in Kubernetes: memory that cannot be released immediately
  uint64_t pids = 0;
};
// Includes all sub-groups. A missing cgroup uses nothing.
CgroupUsage cgroup_usage(const CgroupLayout& layout, const std::string& cgroup);
// Sends SIGKILL to all processes in the cgroup. Returns their number.
int kill_cgroup(const CgroupLayout& layout, const std::string& cgroup);
// Removes the cgroup and its empty sub-groups. The kernel may need a moment after the last process
// has exited. Returns true when the cgroup is gone.
bool remove_cgroup(const CgroupLayout& layout, const std::string& cgroup);
// Like remove_cgroup, but waits up to removal_wait_max_ms for processes to exit.
inline constexpr int removal_wait_max_ms = 500;
bool remove_dying_cgroup(const CgroupLayout& layout, const std::string& cgroup);

}  // namespace shoal::shim
