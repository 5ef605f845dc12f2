#include "tools/machines/local/power.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <sstream>
#include <thread>

#include "schema/base/files.hpp"
#include "tools/machines/local/cgroups.hpp"
#include "tools/machines/local/cluster.hpp"
#include "tools/machines/local/disk.hpp"
#include "tools/machines/local/launch.hpp"

namespace shoal::local {
namespace {

constexpr Duration deadline_poll_gap = 20ms;
constexpr Duration power_on_timeout = 60s;

// The content of the file: a line for each field.
struct PowerCut {
  MonoTime deadline;
  std::string programs;
};

std::string cut_file(const std::string& cluster, const std::string& node) {
  return cluster_folder(cluster) + "/powered-off-" + node;
}

std::optional<PowerCut> read_cut(const std::string& cluster, const std::string& node) {
  const auto text = read_whole_file(cut_file(cluster, node));
  if (!text.ok()) return std::nullopt;
  std::istringstream lines(*text);
  int64_t deadline_ns = 0;
  std::string programs;
  std::getline(lines >> deadline_ns >> std::ws, programs);
  return PowerCut{MonoTime(Duration(deadline_ns)), programs};
}

// Keeps a node from being powered on while it is being powered off. Take it before ClustersLock.
Fd lock_power(const std::string& cluster, const std::string& node) {
  Fd file(open((cut_file(cluster, node) + ".lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  TEMP_FAILURE_RETRY(flock(file.get(), LOCK_EX));
  return file;
}

// Several of these processes may wait for one node. Only one of them finds the file.
Status schedule_power_on(const ClusterRecord& record, const NodeRecord& node, const PowerCut& cut) {
  const std::string& cluster = record.plan.name;
  SHOAL_TRY(write_private_file(
      cut_file(cluster, node.plan.name),
      fmt::format("{}\n{}\n", cut.deadline.time_since_epoch().count(), cut.programs)));
  // setsid forks and ends at once, so this process has no child to wait for later.
  Launch start;
  start.command = {"setsid",   "--fork",      executable_folder() + "/shoal",
                   "power-on", "--name",      cluster,
                   "--node",   node.plan.name};
  start.log_file = node_log(node.plan);
  SHOAL_ASSIGN(const ProcessId shell, launch(start));
  waitpid(shell.pid, nullptr, 0);
  return {};
}

Status unknown_node(const std::string& cluster, const std::string& node) {
  return {Code::not_found, fmt::format("the local cluster '{}' has no node '{}'", cluster, node)};
}

// The disk goes first, because the end of a container syncs the file system below its overlay.
// Can be repeated after an interruption.
Result<PowerLoss> cut_power(ClusterRecord& record, const NodePlan& node) {
  PowerLoss loss{
      (has_disk(node) ? cgroup_members(node.cgroup) : marked_processes(node_marker(node))).size()};
  if (!has_disk(node)) {
    SHOAL_TRY(kill_node(record, node.name));
    return loss;
  }
  if (!freeze_cgroup(node.cgroup, true)) return errno_status("cannot freeze " + node.name);
  const auto lost = cut_disk(node);
  SHOAL_TRY(kill_node(record, node.name));
  SHOAL_TRY(unmount_disk(node));
  SHOAL_TRY(mount_disk(node));
  freeze_cgroup(node.cgroup, false);
  SHOAL_ASSIGN(loss.unsynced_bytes, lost);
  return loss;
}

}  // namespace

Result<PowerLoss> power_off(const std::string& cluster, const std::string& node,
                            Duration duration) {
  SHOAL_ASSIGN(ClusterRecord record, load_record(cluster));
  const NodeRecord* found = record.find(node);
  if (!found) return unknown_node(cluster, node);
  std::error_code error;
  const auto guard =
      std::filesystem::read_symlink(fmt::format("/proc/{}/exe", found->guard.pid), error);
  if (error || !is_alive(found->guard)) return Status(Code::conflict, node + " does not run");
  const NodePlan plan = found->plan;
  const Fd cutting = lock_power(cluster, node);
  const PowerCut cut{system_clock().mono() + duration, guard.parent_path()};
  if (Status status = schedule_power_on(record, *found, cut); !status.ok()) {
    unlink(cut_file(cluster, node).c_str());
    return status;
  }
  // This does not wait for the lock, so that several nodes can stop at the same moment.
  if (has_disk(plan)) freeze_cgroup(plan.cgroup, true);
  const MonoTime frozen = system_clock().mono();
  const ClustersLock lock;
  SHOAL_ASSIGN(record, load_record(cluster));
  SHOAL_ASSIGN(PowerLoss loss, cut_power(record, plan));
  loss.at = has_disk(plan) ? frozen : system_clock().mono();
  return loss;
}

bool is_powered_off(const std::string& cluster, const std::string& node) {
  return read_cut(cluster, node).has_value();
}

Status power_on(const std::string& cluster, const std::string& node) {
  if (!is_powered_off(cluster, node)) return {};
  std::string log;
  {
    const ClustersLock lock;
    const auto cut = read_cut(cluster, node);
    if (!cut) return {};
    SHOAL_ASSIGN(ClusterRecord record, load_record(cluster));
    const NodeRecord* found = record.find(node);
    if (!found) return unknown_node(cluster, node);
    log = node_log(found->plan);
    SHOAL_TRY(schedule_power_on(record, *found, {MonoTime(), cut->programs}));
  }
  const MonoTime limit = system_clock().mono() + power_on_timeout;
  while (is_powered_off(cluster, node)) {
    if (system_clock().mono() > limit)
      return {Code::timeout, fmt::format("{} has not started; see {}", node, log)};
    std::this_thread::sleep_for(deadline_poll_gap);
  }
  return {};
}

std::vector<std::string> killed_nodes(const std::string& cluster) {
  const auto find = [&] {
    std::vector<std::string> names;
    if (const auto record = load_record(cluster); record.ok())
      for (const auto& node : record->nodes)
        if (node.killed && !is_powered_off(cluster, node.plan.name))
          names.push_back(node.plan.name);
    return names;
  };
  if (find().empty()) return {};
  const ClustersLock lock;  // a node may have been powered on between the two reads
  return find();
}

Status power_on_at_deadline(const std::string& cluster, const std::string& node) {
  for (;; std::this_thread::sleep_for(deadline_poll_gap)) {
    const auto seen = read_cut(cluster, node);
    if (!seen) return {};
    if (system_clock().mono() < seen->deadline) continue;
    const Fd starting = lock_power(cluster, node);
    const ClustersLock lock;
    const auto cut = read_cut(cluster, node);
    if (!cut || system_clock().mono() < cut->deadline) continue;
    SHOAL_ASSIGN(ClusterRecord record, load_record(cluster));
    const NodeRecord* found = record.find(node);
    // power_off() was killed halfway.
    if (found && has_disk(found->plan) && is_cgroup_frozen(found->plan.cgroup))
      (void)cut_power(record, found->plan);
    if (found && !is_alive(found->guard)) SHOAL_TRY(start_killed(record, node, cut->programs));
    unlink(cut_file(cluster, node).c_str());
    return {};
  }
}

}  // namespace shoal::local
