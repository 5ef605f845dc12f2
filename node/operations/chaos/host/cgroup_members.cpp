#include "node/operations/chaos/host/cgroup_members.hpp"

#include <algorithm>
#include <set>
#include <sstream>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/host/subfolders.hpp"

namespace shoal::chaos {
namespace {

std::set<pid_t> pids_below(const std::string& top) {
  std::set<pid_t> pids;
  std::vector<std::string> folders{top};
  for (size_t at = 0; at < folders.size(); ++at) {
    std::istringstream lines(shim::read_file(folders[at] + "/cgroup.procs"));
    for (pid_t pid = 0; lines >> pid;) pids.insert(pid);
    for (const auto& name : shim::subfolders(folders[at]))
      folders.push_back(folders[at] + "/" + name);
  }
  return pids;
}

}  // namespace

// A PID may be reused before its process is identified, so the cgroup is read again afterwards.
std::vector<guard::ProcessId> cgroup_members(const std::string& folder) {
  std::vector<guard::ProcessId> members;
  for (const pid_t pid : pids_below(folder)) members.push_back(guard::identify(pid));
  const std::set<pid_t> still = pids_below(folder);
  std::erase_if(members, [&](const auto& each) { return each.pid <= 1 || !still.count(each.pid); });
  std::ranges::stable_sort(members, {}, &guard::ProcessId::start_ticks);
  return members;
}

}  // namespace shoal::chaos
