#include "tools/machines/local/cluster.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <filesystem>

#include "node/guard/memory_folder.hpp"
#include "node/network/child/child.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/client/members.hpp"
#include "tools/client/poll.hpp"
#include "tools/machines/local/cgroups.hpp"
#include "tools/machines/local/containerd.hpp"
#include "tools/machines/local/disk.hpp"
#include "tools/machines/local/kubeconfig.hpp"
#include "tools/machines/local/launch.hpp"
#include "tools/machines/local/network.hpp"

namespace shoal::local {
namespace fs = std::filesystem;
namespace {

using Clock = std::chrono::steady_clock;
constexpr auto cluster_poll_gap = std::chrono::milliseconds(20);
constexpr int forwarder_timeout_s = 5;

// Polls `done` until it returns true. An error of `meanwhile`, which is called in between, ends the
// wait.
Status wait_until(const std::string& what, int timeout_s, const std::function<bool()>& done,
                  const std::function<Status()>& meanwhile) {
  Status status;
  const bool ended = client::poll_until(std::chrono::seconds(timeout_s), cluster_poll_gap, [&] {
    if (done()) return true;
    status = meanwhile();
    return !status.ok();
  });
  return ended ? status
               : Status(Code::timeout, fmt::format("{}: not within {} s", what, timeout_s));
}

// A cluster that fails to start is removed with its logs, so the error quotes the log.
Status with_log(Code code, const std::string& message, const NodeRecord& node) {
  return {code, fmt::format("{}. The last lines of its log:\n{}", message,
                            last_lines(node_log(node.plan)))};
}

Status still_runs(const NodeRecord& node) {
  if (is_alive(node.guard)) return {};
  return with_log(Code::unavailable, node.plan.name + " has ended", node);
}

Status prepare_machine(const ClusterRecord& record, const Progress& progress) {
  if (!record.plan.as_root) {
    progress(
        "without root: nodes are process groups on 127.x.0.1, and pods share this machine's "
        "network");
    return {};
  }
  progress("networks and cgroups");
  for (const auto& node : record.nodes) SHOAL_TRY(make_cgroup(node.plan.cgroup));
  return make_networks(record.plan);
}

void make_disks(const ClusterPlan& plan, const Progress& progress) {
  for (const NodePlan& node : plan.nodes)
    if (const Status status = make_disk(node); !status.ok())
      progress(fmt::format("{} has no disk of its own, so PowerOff keeps its unsynced writes: {}",
                           node.name, status.message()));
}

Status start_forwarder(ClusterRecord& record) {
  SHOAL_ASSIGN(record.forwarder, launch_forwarder(record.plan));
  SHOAL_TRY(save_record(record));
  std::string ready = forwarder_ready_file(record.plan);
  return wait_until(
      "the forwarder", forwarder_timeout_s, [&] { return fs::exists(ready); },
      [&] {
        if (is_alive(record.forwarder)) return Status();
        return Status(Code::unavailable, last_lines(forwarder_log(record.plan)));
      });
}

Status start_node(ClusterRecord& record, NodeRecord& node, const NodeOptions& options) {
  SHOAL_ASSIGN(node.guard, launch_node(record.plan, node.plan, options));
  return save_record(record);
}

// Every replica renews the certificate in this file while it runs. A worker has no such file.
std::string kubeconfig_of(const NodeRecord& node) {
  return data_folder(node.plan) + "/admin.kubeconfig";
}

std::string admin_kubeconfig(const ClusterRecord& record) {
  for (const NodeRecord& node : record.nodes)
    if (!node.killed && fs::exists(kubeconfig_of(node))) return kubeconfig_of(node);
  return kubeconfig_of(record.nodes.front());
}

bool is_ready_node(const std::string& body) {
  const json::Value node = json::parse_or_null(body);
  return std::ranges::any_of(json::list_at(json::at(node, "status"), "conditions"), [](auto& each) {
    return json::text_at(each, "type") == "Ready" && json::text_at(each, "status") == "True";
  });
}

Status start_first(ClusterRecord& record, const UpOptions& options, const Progress& progress) {
  NodeRecord& first = record.nodes.front();
  progress(fmt::format("{}: makes the cluster", first.plan.name));
  SHOAL_TRY(start_node(record, first, node_options(options, record.plan)));
  std::string admin = admin_kubeconfig(record);
  std::string token = data_folder(first.plan) + "/join-token";
  const Status status = wait_until(
      "the first node's kubeconfig and join token", options.ready_timeout_s,
      [&] { return fs::exists(admin) && fs::exists(token); }, [&] { return still_runs(first); });
  if (status.code() == Code::timeout) return with_log(Code::timeout, status.message(), first);
  SHOAL_TRY(status);
  return refresh_kubeconfig(record);
}

Status wait_ready(const ClusterRecord& record, const NodeRecord& node, const UpOptions& options) {
  SHOAL_ASSIGN(std::string kubeconfig, read_whole_file(record.kubeconfig()));
  const auto get = [&](const std::string& target) {
    return client::send_once({kubeconfig, record.plan.name + "-" + node.plan.name},
                             {.target = target});
  };
  std::string last = "no answer";
  auto ready = [&] {
    const client::Reply reply = get("/readyz");
    last = reply.failure();
    if (!reply.ok()) return false;
    if (fs::exists(kubeconfig_of(node)) || std::ranges::count(options.flags, "--api-only"))
      return true;
    // A replica has answered for this worker.
    last = "its Node is not Ready";
    return is_ready_node(get("/api/v1/nodes/" + node.plan.name).body);
  };
  Status status = wait_until(node.plan.name + " ready", options.ready_timeout_s, ready,
                             [&] { return still_runs(node); });
  if (status.code() != Code::timeout) return status;
  return with_log(Code::timeout, fmt::format("{} ({})", status.message(), last), node);
}

Status start_all(ClusterRecord& record, const UpOptions& options, const Progress& progress) {
  SHOAL_TRY(prepare_machine(record, progress));
  if (record.plan.as_root && !options.shared_disk) make_disks(record.plan, progress);
  SHOAL_TRY(start_forwarder(record));
  if (options.runtime == "cri") SHOAL_TRY(start_registry(record.plan));
  SHOAL_TRY(start_first(record, options, progress));
  SHOAL_TRY(wait_ready(record, record.nodes.front(), options));
  for (size_t i = 1; i < record.nodes.size(); ++i) {
    progress(fmt::format("{}: joins", record.nodes[i].plan.name));
    SHOAL_TRY(start_node(record, record.nodes[i], node_options(options, record.plan)));
  }
  for (const auto& node : record.nodes) SHOAL_TRY(wait_ready(record, node, options));
  progress(
      fmt::format("{} {} ready", record.nodes.size(), record.nodes.size() == 1 ? "node" : "nodes"));
  return {};
}

Status no_such_node(const ClusterRecord& record, const std::string& node) {
  return Status(Code::not_found, fmt::format("'{}' has no node '{}'", record.plan.name, node));
}

// The last process of a node unmounts its volumes. It would wait forever if it also served one.
void kill_volume_servers(const NodePlan& node) {
  if (access((data_folder(node) + "-volumes/.replicated").c_str(), F_OK) != 0) return;
  for (const pid_t pid : marked_processes(node_marker(node))) {
    const ProcessId process = identify(pid);
    if (program_of(pid) != "nbdfuse" || kill(pid, SIGKILL) != 0) continue;
    for (int ms = 0; ms < 1000 && is_alive(process); ++ms) usleep(1000);
  }
}

Status kill_everything_in(const NodeRecord& node) {
  kill_volume_servers(node.plan);
  if (!node.plan.cgroup.empty()) return kill_cgroup(node.plan.cgroup);
  return kill_marked(node_marker(node.plan));
}

// A guard that was killed has left its folder on the tmpfs, with the node's ledger of faults.
void remove_memory_folder(const NodePlan& node) {
  char path[PATH_MAX];
  std::error_code ignored;
  if (guard::make_memory_folder(guard_folder(node).c_str(), path, sizeof path))
    fs::remove_all(path, ignored);
  for (const char* child : {"dns", "ingress"})
    shoal::network::remove_child(data_folder(node), child);
}

Status remove_everything(const ClusterRecord& record) {
  Status first;
  auto note = [&](Status status) {
    if (first.ok()) first = std::move(status);
  };
  // Processes are found by their marker and not by the record, because a command that was killed
  // may not have saved the record.
  for (pid_t pid : marked_processes(forwarder_marker(record.plan))) kill(pid, SIGKILL);
  for (const auto& node : record.nodes) note(kill_everything_in(node));
  if (record.plan.as_root) {
    note(kill_marked(registry_marker(record.plan)));
    note(remove_networks(record.plan));
    for (const auto& node : record.nodes) note(remove_cgroup(node.plan.cgroup));
  }
  for (const auto& node : record.nodes)
    if (first.ok()) remove_memory_folder(node.plan);
  for (const auto& node : record.nodes)
    if (first.ok() && record.plan.as_root) note(unmount_disk(node.plan));
  std::error_code error;
  if (first.ok()) fs::remove_all(record.plan.folder, error);
  if (error) note(Status(Code::internal, record.plan.folder + ": " + error.message()));
  return first;
}

// Returns a record with everything that a cluster of this name can consist of, for removal.
Result<ClusterRecord> remains_of(const std::string& name) {
  bool as_root = geteuid() == 0;
  int nodes = as_root ? nodes_max : nodes_max_without_root;
  ClusterRecord record;
  SHOAL_ASSIGN(record.plan, plan_cluster({name, 1, nodes, as_root, cluster_folder(name)}));
  for (const auto& node : record.plan.nodes) record.nodes.push_back({node, {}, false});
  return record;
}

// Whether anything is left of a cluster whose command was killed or whose state was deleted
// manually. Processes that belong to another state folder do not count.
bool has_remains(const ClusterRecord& record) {
  if (fs::exists(record.plan.folder)) return true;
  if (!marked_processes(forwarder_marker(record.plan)).empty()) return true;
  bool others = false;
  for (const auto& node : record.nodes) {
    if (record.plan.as_root && cgroup_members(node.plan.cgroup).empty()) continue;
    if (!marked_processes(node_marker(node.plan)).empty()) return true;
    others = record.plan.as_root;
  }
  return record.plan.as_root && !others && network_exists(record.plan.network_namespace);
}

Result<ClusterRecord> new_record(const UpOptions& options, IndexReservation& reservation) {
  ClustersLock lock;
  if (load_record(options.name).ok()) {
    return Status(Code::already_exists,
                  fmt::format("the local cluster '{0}' is up; `shoal status --name {0}` shows it, "
                              "`shoal down --name {0}` removes it",
                              options.name));
  }
  SHOAL_ASSIGN(ClusterRecord remains, remains_of(options.name));
  if (has_remains(remains)) SHOAL_TRY(remove_everything(remains));
  SHOAL_ASSIGN(int index, reservation.reserve(options.nodes));
  ClusterRecord record;
  SHOAL_ASSIGN(record.plan, plan_cluster({options.name, index, options.nodes, geteuid() == 0,
                                          cluster_folder(options.name)}));
  // The namespace belongs to another state folder. Cleaning up after a failure here would destroy
  // that cluster.
  if (!record.plan.network_namespace.empty() && network_exists(record.plan.network_namespace)) {
    return Status(
        Code::already_exists,
        fmt::format(
            "the network namespace {} already exists and belongs to a cluster that is not in {}",
            record.plan.network_namespace, clusters_folder()));
  }
  record.runtime = options.runtime;
  record.simulated_nodes = options.simulated_nodes;
  record.flags = options.flags;
  record.workers = options.workers;
  for (const auto& node : record.plan.nodes) {
    record.nodes.push_back({node, {}, false});
    std::error_code error;
    fs::create_directories(node.folder, error);
    if (error) return Status(Code::internal, node.folder + ": " + error.message());
  }
  chmod(record.plan.folder.c_str(), 0700);
  SHOAL_TRY(save_record(record));
  return record;
}

}  // namespace

Status refresh_kubeconfig(const ClusterRecord& record) {
  SHOAL_ASSIGN(std::string written, read_whole_file(admin_kubeconfig(record)));
  SHOAL_ASSIGN(std::string kubeconfig, host_kubeconfig(written, record.plan));
  auto before = read_whole_file(record.kubeconfig());
  if (before.ok() && *before == kubeconfig) return {};
  return write_private_file(record.kubeconfig(), kubeconfig);
}

Result<ClusterRecord> up(const UpOptions& options, const Progress& progress) {
  SHOAL_TRY(check_programs(options));
  IndexReservation reservation;
  SHOAL_ASSIGN(ClusterRecord record, new_record(options, reservation));
  if (Status status = start_all(record, options, progress); !status.ok()) {
    progress("taking it down again");
    (void)remove_everything(record);
    return status;
  }
  return record;
}

Status down(const std::string& name, const Progress& progress) {
  ClustersLock lock;
  auto record = load_record(name);
  Status removed;
  if (record.ok()) {
    progress(fmt::format("{}: removing {} nodes, their pods, networks and state", name,
                         record->nodes.size()));
    removed = remove_everything(*record);
  } else {
    SHOAL_ASSIGN(ClusterRecord remains, remains_of(name));
    bool damaged = record.status().code() != Code::not_found;
    if (damaged || has_remains(remains)) {
      progress(fmt::format("{}: removing what an earlier run has left", name));
      removed = remove_everything(remains);
    }
  }
  lock.remove_if_last();
  return removed;
}

Result<int64_t> kill_node(ClusterRecord& record, const std::string& node) {
  NodeRecord* found = record.find(node);
  if (!found) return no_such_node(record, node);
  auto at = std::chrono::nanoseconds(Clock::now().time_since_epoch()).count();
  SHOAL_TRY(kill_everything_in(*found));
  found->killed = true;
  SHOAL_TRY(save_record(record));
  return static_cast<int64_t>(at);
}

Status start_killed(ClusterRecord& record, const std::string& node, const std::string& programs) {
  NodeRecord* found = record.find(node);
  if (!found) return no_such_node(record, node);
  if (is_alive(found->guard)) return Status(Code::conflict, fmt::format("{} runs", node));
  UpOptions options;
  options.runtime = record.runtime;
  options.simulated_nodes = record.simulated_nodes;
  options.flags = record.flags;
  options.workers = record.workers;
  options.programs = programs;
  SHOAL_TRY(check_programs(options));
  if (has_disk(found->plan) && is_cgroup_frozen(found->plan.cgroup))
    return Status(Code::conflict, node + " is still being powered off");
  SHOAL_TRY(mount_disk(found->plan));
  found->killed = false;
  return start_node(record, *found, node_options(options, record.plan));
}

Status kill_process(const ClusterRecord& record, const std::string& node) {
  const NodeRecord* found = const_cast<ClusterRecord&>(record).find(node);
  if (!found) return no_such_node(record, node);
  pid_t pid = shoald_of(*found);
  if (pid == 0) return Status(Code::not_found, fmt::format("no shoald runs on {} now", node));
  if (kill(pid, SIGKILL) == 0) return {};
  return Status(Code::not_found, fmt::format("shoald of {} ended by itself just now", node));
}

pid_t shoald_of(const NodeRecord& node) {
  if (!is_alive(node.guard)) return 0;
  for (pid_t child : children_of(node.guard.pid)) {
    if (program_of(child) == "shoald") return child;
  }
  return 0;
}

std::vector<client::Peer> peers_of(const ClusterRecord& record) {
  auto kubeconfig = read_whole_file(record.kubeconfig());
  if (!kubeconfig.ok()) return {};
  auto peers = client::list_peers({*kubeconfig, record.plan.name});
  return peers.ok() ? std::move(*peers) : std::vector<client::Peer>();
}

}  // namespace shoal::local
