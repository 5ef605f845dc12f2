#include "tools/machines/local/launch.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "schema/base/files.hpp"
#include "tools/machines/local/cgroups.hpp"
#include "tools/machines/local/containerd.hpp"
#include "tools/machines/local/network.hpp"

namespace shoal::local {
namespace {

constexpr size_t shown_log_bytes_max = 2000;
constexpr size_t replicas_max = 9;  // further nodes join as workers

std::string folder_of_programs(const UpOptions& options) {
  return options.programs.empty() ? executable_folder() : options.programs;
}

// Distributes the simulated nodes evenly, because they all disappear when the node that simulates
// them dies.
int simulated_share(const ClusterPlan& plan, const NodePlan& node, int all) {
  int hosts = static_cast<int>(plan.nodes.size());
  int before = node.number - plan.nodes.front().number;
  return all / hosts + (before < all % hosts ? 1 : 0);
}

// A worker refuses the flags that only replicas can enforce.
std::vector<std::string> flags_for_worker(const std::vector<std::string>& of_all) {
  std::vector<std::string> kept{"--worker"};
  bool skips = false;
  for (const std::string& word : of_all) {
    if (word.starts_with("--"))
      skips = word.starts_with("--audit-") || word.starts_with("--enable-admission-plugins");
    if (!skips) kept.push_back(word);
  }
  return kept;
}

}  // namespace

NodeOptions node_options(const UpOptions& options, const ClusterPlan&) {
  return {folder_of_programs(options), options.runtime, options.simulated_nodes, options.flags,
          options.workers};
}

Status check_programs(const UpOptions& options) {
  for (const char* program : {"shoald", "shoal-guard"}) {
    std::string path = folder_of_programs(options) + "/" + program;
    if (access(path.c_str(), X_OK) != 0) {
      return Status(Code::not_found, fmt::format("{} is missing; tools/build makes it", path));
    }
  }
  return options.runtime == "cri" ? check_container_programs() : Status();
}

std::vector<std::string> shoald_flags(const ClusterPlan& plan, const NodePlan& node,
                                      const NodeOptions& options) {
  std::vector<std::string> flags = {
      "--name",        node.name,
      "--data-dir",    data_folder(node),
      "--listen-api",  fmt::format("{}:{}", node.address, node.api_port),
      "--listen-peer", fmt::format("{}:{}", node.address, node.peer_port),
      "--advertise",   node.address,
      "--runtime",     options.runtime,
      "--pod-cidr",    node.pod_cidr};
  if (std::ranges::count(options.flags, "--allow-faults") == 0) flags.push_back("--allow-faults");
  if (!node.cgroup.empty()) flags.insert(flags.end(), {"--cgroup-root", node.cgroup});
  if (!node.network_namespace.empty() && options.runtime != "simulated")
    flags.push_back("--manage-network");
  if (int share = simulated_share(plan, node, options.simulated_nodes); share > 0) {
    flags.insert(flags.end(), {"--simulated-nodes", std::to_string(share)});
  }
  // The first node has the largest share. Every node may become a replica.
  const int most = simulated_share(plan, plan.nodes.front(), options.simulated_nodes);
  const bool has_workers = options.workers > 0 || plan.nodes.size() > replicas_max;
  const std::string limit = "--worker-simulated-nodes-max";
  const auto sets_limit = [&](const std::string& flag) { return flag.starts_with(limit); };
  if (most > 0 && has_workers && std::ranges::none_of(options.flags, sets_limit))
    flags.insert(flags.end(), {limit, std::to_string(most)});
  if (options.runtime == "cri") flags.push_back("--cni-config-dir=" + cni_config_folder(node));
  // The nodes share the disk of a workstation, which may be nearly full for other reasons.
  if (options.runtime != "simulated")
    flags.insert(
        flags.end(),
        {"--eviction-hard",
         "nodefs.available<0,nodefs.inodesFree<0,imagefs.available<0,imagefs.inodesFree<0"});
  const NodePlan& first = plan.nodes.front();
  if (node.number == first.number) {
    flags.push_back("--init");
  } else {
    flags.insert(flags.end(), {"--join", fmt::format("{}:{}", first.address, first.peer_port),
                               "--token-file", data_folder(first) + "/join-token"});
  }
  const bool is_worker = node.number > plan.nodes.back().number - options.workers;
  const auto given = is_worker ? flags_for_worker(options.flags) : options.flags;
  flags.insert(flags.end(), given.begin(), given.end());
  return flags;
}

Result<ProcessId> launch_node(const ClusterPlan& plan, const NodePlan& node,
                              const NodeOptions& options) {
  for (const std::string& folder : {data_folder(node), guard_folder(node)})
    if (mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST)
      return errno_status("cannot create " + folder);
  Launch start;
  start.command = {options.programs + "/shoal-guard", "--dir", guard_folder(node), "--",
                   options.programs + "/shoald"};
  auto flags = shoald_flags(plan, node, options);
  start.command.insert(start.command.end(), flags.begin(), flags.end());
  start.environment = {node_marker(node)};
  start.log_file = node_log(node);
  if (plan.as_root) {
    start.prepare = [&]() -> Status {
      SHOAL_TRY(enter_cgroup(node.cgroup));
      SHOAL_TRY(enter_network(node.network_namespace));
      SHOAL_ASSIGN(const bool joined, join_containerd(node));
      if (joined) return {};
      SHOAL_TRY(prepare_node_view());
      return options.runtime == "cri" ? start_containerd(plan, node) : Status();
    };
  }
  return launch(start);
}

Result<ProcessId> launch_forwarder(const ClusterPlan& plan) {
  Launch start;
  start.command = {executable_folder() + "/shoal", "forward", "--name", plan.name};
  start.environment = {forwarder_marker(plan)};
  start.log_file = forwarder_log(plan);
  return launch(start);
}

std::string data_folder(const NodePlan& node) {
  return node.folder + "/data";
}
std::string guard_folder(const NodePlan& node) {
  return data_folder(node) + "/guard";  // shoald reads the records of its crashes there
}
std::string node_log(const NodePlan& node) {
  return node.folder + "/shoald.log";
}
std::string node_marker(const NodePlan& node) {
  return "SHOAL_LOCAL_NODE=" + node.folder;
}
std::string forwarder_marker(const ClusterPlan& plan) {
  return "SHOAL_LOCAL_FORWARDER=" + plan.folder;
}
std::string forwarder_log(const ClusterPlan& plan) {
  return plan.folder + "/forwarder.log";
}
std::string forwarder_ready_file(const ClusterPlan& plan) {
  return plan.folder + "/forwarder.ready";
}

std::string last_lines(const std::string& path) {
  auto text = read_whole_file(path);
  if (!text.ok()) return text.status().message();
  if (text->size() <= shown_log_bytes_max) return *text;
  size_t start = text->find('\n', text->size() - shown_log_bytes_max);
  return text->substr(start == std::string::npos ? text->size() - shown_log_bytes_max : start + 1);
}

}  // namespace shoal::local
