#include "node/guard/fencing/pod_leases.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstdlib>

#include "node/guard/page.hpp"
#include "node/guard/process_id.hpp"
#include "node/runtime/shim/host/cgroup.hpp"
#include "node/runtime/shim/host/files.hpp"

namespace shoal::guard {
namespace {

// A container is not started shortly before its lease ends.
constexpr int64_t lease_left_min_ns = 1'000'000'000;

Status cannot_fence(const std::string& why) {
  return {Code::forbidden, "This node cannot run the lease-bound pod: " + why};
}

Status choose_folder(LeaseTable& table, const std::string& cgroup_parent) {
  const std::string root = shim::host_cgroups().pids;
  if (cgroup_parent.empty() || root.empty() || access(root.c_str(), W_OK) != 0)
    return cannot_fence("shoald needs root and a writable pids cgroup");
  const std::string folder = root + cgroup_parent, before(table.folder());
  if (folder == before) return {};
  if (!before.empty() && rmdir(before.c_str()) != 0 && errno != ENOENT)
    return cannot_fence("--cgroup-root or --cgroup-driver has changed; delete the pods in " +
                        before + " and restart shoald");
  return table.set_folder(folder) ? Status() : cannot_fence("the guard does not accept " + folder);
}

}  // namespace

PodLeases::PodLeases(const std::string& cgroup_parent, runtime::CgroupDriver driver)
    : cgroup_parent_(cgroup_parent), driver_(driver) {
  if (const char* file = getenv(leases_variable)) table_ = map_leases(file);
  problem_ = table_ ? choose_folder(*table_, cgroup_folder(driver, cgroup_parent))
                    : cannot_fence("no guard enforces leases; restart the node without --no-guard");
}

void PodLeases::grant(const Uid& pod, int64_t deadline_ns) {
  // check() reports a full table.
  if (table_) (void)table_->grant(pod, deadline_ns, boot_now_ns());
}

Status PodLeases::check(const Uid& pod) const {
  if (!problem_.ok()) return problem_;
  const int64_t now = boot_now_ns(), left = table_->deadline_of(pod) - now;
  if (left <= 0 && table_->count_valid(now) == leases_max)
    return cannot_fence("it has " + std::to_string(leases_max) + " of them already");
  const pid_t fence = table_->fence_pid.load();
  const std::string cgroup = cgroup_folder(driver_, shim::pod_cgroup(cgroup_parent_, pod));
  const std::string limit_file =
      std::string(table_->folder()) + cgroup.substr(cgroup.rfind('/')) + "/pids.max";
  if (left < lease_left_min_ns || identify(fence).pid == 0 || shim::read_file(limit_file) == "0\n")
    return {Code::unavailable, "the pod has no lease"};
  return {};
}

}  // namespace shoal::guard
