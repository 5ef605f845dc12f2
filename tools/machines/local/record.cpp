#include "tools/machines/local/record.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/machines/local/launch.hpp"

namespace shoal::local {
namespace fs = std::filesystem;
namespace {

std::string process_json(const ProcessId& process) {
  return fmt::format(R"({{"pid":{},"start":{}}})", process.pid, process.start_ticks);
}

std::string node_json(const NodeRecord& node) {
  return fmt::format(R"({{"guard":{},"killed":{}}})", process_json(node.guard), node.killed);
}

std::string record_json(const ClusterRecord& record) {
  std::string flags;
  for (const auto& flag : record.flags) flags += (flags.empty() ? "" : ",") + json_quoted(flag);
  std::string nodes;
  for (const auto& node : record.nodes) nodes += (nodes.empty() ? "" : ",\n  ") + node_json(node);
  return fmt::format(
      "{{\"name\":{},\"index\":{},\"as_root\":{},\"runtime\":{},\"simulated_nodes\":{},\n"
      " \"workers\":{},"
      " \"flags\":[{}],\n \"forwarder\":{},\n \"nodes\":[\n  {}]}}\n",
      json_quoted(record.plan.name), record.plan.index, record.plan.as_root,
      json_quoted(record.runtime), record.simulated_nodes, record.workers, flags,
      process_json(record.forwarder), nodes);
}

ProcessId read_process(const json::Value& process) {
  return {static_cast<pid_t>(json::integer_at(process, "pid")),
          static_cast<uint64_t>(json::integer_at(process, "start"))};
}

bool can_listen(uint16_t port) {
  const Fd fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  int one = 1;
  setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return bind(fd.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
}

// A shoald that loses its guard becomes the next guard. The children of a guard have its name for a
// moment, so the oldest process counts.
ProcessId current_guard(const NodeRecord& node) {
  if (node.killed || is_alive(node.guard)) return node.guard;
  ProcessId oldest;
  for (const pid_t pid : marked_processes(node_marker(node.plan))) {
    const ProcessId process = identify(pid);
    if (process.pid == 0 || program_of(pid) != "shoal-guard") continue;
    if (oldest.pid == 0 || process.start_ticks < oldest.start_ticks) oldest = process;
  }
  return oldest;
}

// Addresses are not stored, because the plan can be computed from the name, index and number of
// nodes.
Result<ClusterRecord> read_record(const std::string& text, const std::string& folder) {
  SHOAL_ASSIGN(const auto saved, json::parse(text));
  ClusterOptions options;
  options.name = json::text_at(saved, "name");
  options.index = static_cast<int>(json::integer_at(saved, "index"));
  options.nodes = static_cast<int>(json::list_at(saved, "nodes").size());
  options.as_root = json::is_true_at(saved, {"as_root"});
  options.folder = folder;
  ClusterRecord record;
  SHOAL_ASSIGN(record.plan, plan_cluster(options));
  record.runtime = json::text_at(saved, "runtime");
  record.simulated_nodes = static_cast<int>(json::integer_at(saved, "simulated_nodes"));
  record.workers = static_cast<int>(json::integer_at(saved, "workers"));
  record.flags = json::texts_at(saved, {"flags"});
  record.forwarder = read_process(json::at(saved, "forwarder"));
  for (const auto& node : json::list_at(saved, "nodes")) {
    record.nodes.push_back({record.plan.nodes[record.nodes.size()],
                            read_process(json::at(node, "guard")),
                            json::is_true_at(node, {"killed"})});
    record.nodes.back().guard = current_guard(record.nodes.back());
  }
  return record;
}

}  // namespace

NodeRecord* ClusterRecord::find(const std::string& node) {
  auto is = [&](const NodeRecord& each) { return each.plan.name == node; };
  auto found = std::find_if(nodes.begin(), nodes.end(), is);
  return found == nodes.end() ? nullptr : &*found;
}

std::string clusters_folder() {
  if (const char* set = std::getenv("SHOAL_LOCAL_STATE"); set && *set) return set;
  if (geteuid() == 0) return "/var/lib/shoal-local";
  if (const char* set = std::getenv("XDG_STATE_HOME"); set && *set)
    return std::string(set) + "/shoal";
  const char* home = std::getenv("HOME");
  return std::string(home ? home : "/tmp") + "/.local/state/shoal";
}

std::string cluster_folder(const std::string& name) {
  return clusters_folder() + "/" + name;
}

Status save_record(const ClusterRecord& record) {
  return write_private_file(record.plan.folder + "/cluster.json", record_json(record));
}

Result<ClusterRecord> load_record(const std::string& name) {
  auto text = read_whole_file(cluster_folder(name) + "/cluster.json");
  if (!text.ok()) {
    return Status(Code::not_found, fmt::format("there is no local cluster '{}'; `shoal list` shows "
                                               "the existing ones, and `shoal up` creates one",
                                               name));
  }
  auto record = read_record(*text, cluster_folder(name));
  if (record.ok()) return record;
  return Status(Code::internal, fmt::format("{}/cluster.json cannot be read: {}",
                                            cluster_folder(name), record.status().message()));
}

std::vector<std::string> cluster_names() {
  std::vector<std::string> names;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(clusters_folder(), error)) {
    if (fs::exists(entry.path() / "cluster.json", error)) names.push_back(entry.path().filename());
  }
  std::sort(names.begin(), names.end());
  return names;
}

ClustersLock::ClustersLock() {
  const std::string file = clusters_folder() + "/.lock";
  for (;;) {
    std::error_code error;
    fs::create_directories(clusters_folder(), error);
    chmod(clusters_folder().c_str(), 0700);
    fd_.reset(open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    if (!fd_ || flock(fd_.get(), LOCK_EX) != 0) return;
    // The previous owner of the lock may have removed the file. Then other commands would lock a
    // new file, so open it again.
    struct stat held, named;
    bool same = fstat(fd_.get(), &held) == 0 && stat(file.c_str(), &named) == 0 &&
                held.st_ino == named.st_ino && held.st_dev == named.st_dev;
    if (same) return;
  }
}

void ClustersLock::remove_if_last() {
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(clusters_folder(), error)) {
    if (entry.path().filename() != ".lock") return;
  }
  unlink((clusters_folder() + "/.lock").c_str());
  rmdir(clusters_folder().c_str());
}

// Like a port, the name of an abstract socket belongs to the network namespace, and is released
// when its process ends.
bool IndexReservation::lock(int index) {
  fd_.reset(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_un address{.sun_family = AF_UNIX};
  fmt::format_to(address.sun_path + 1, "shoal-local-cluster-{}", index);
  return bind(fd_.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
}

Result<int> IndexReservation::reserve(int nodes) {
  std::vector<bool> used(clusters_max + 1);
  for (const auto& name : cluster_names()) {
    if (auto record = load_record(name); record.ok()) used[record->plan.index] = true;
  }
  for (int index = 1; index <= clusters_max; ++index) {
    if (used[index] || !lock(index)) continue;
    SHOAL_ASSIGN(ClusterPlan plan, plan_cluster({"x", index, nodes, geteuid() == 0, ""}));
    bool free = can_listen(plan.forward_port);
    for (const auto& node : plan.nodes) free = free && can_listen(node.forward_port);
    if (free) return index;
  }
  return Status(
      Code::unavailable,
      fmt::format("{} local clusters are up, which is the limit; `shoal down --name` removes one",
                  clusters_max));
}

std::string json_quoted(const std::string& text) {
  return json::print(json::Value(text));
}

}  // namespace shoal::local
