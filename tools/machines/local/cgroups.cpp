#include "tools/machines/local/cgroups.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>
#include <vector>

#include "schema/base/files.hpp"

namespace shoal::local {
namespace fs = std::filesystem;
namespace {

constexpr int gone_attempts_max = 500;  // 10 ms apart
constexpr auto gone_pause = std::chrono::milliseconds(10);

struct Hierarchy {
  std::string mount;
  bool v2 = false;
};

// Parses /proc/self/mountinfo: "... MOUNTPOINT opts - TYPE source superopts". Named hierarchies,
// such as the one of systemd, have no controllers and are left out unless `with_named` is set.
std::vector<Hierarchy> hierarchies(bool with_named = false) {
  std::vector<Hierarchy> found;
  std::ifstream in("/proc/self/mountinfo");
  for (std::string line; std::getline(in, line);) {
    size_t dash = line.find(" - ");
    if (dash == std::string::npos) continue;
    std::istringstream left(line), right(line.substr(dash + 3));
    std::string skip, mount, type, source, options;
    left >> skip >> skip >> skip >> skip >> mount;
    right >> type >> source >> options;
    if (type == "cgroup2") found.push_back({mount, true});
    if (type == "cgroup" && (with_named || options.find("name=") == std::string::npos)) {
      found.push_back({mount, false});
    }
  }
  return found;
}

bool write_file(const std::string& path, const std::string& text) {
  std::ofstream out(path);
  out << text << std::flush;
  return out.good();
}

// A new v1 cpuset has no processors and no memory. It accepts processes only after these are set.
void inherit_cpuset(const std::string& group) {
  for (const char* file : {"cpuset.cpus", "cpuset.mems"}) {
    std::string own = group + "/" + file;
    if (fs::exists(own) && read_file(own).size() <= 1) {
      write_file(own, read_file(fs::path(group).parent_path() / file));
    }
  }
}

// By default, the kernel gives a group as much processor time as one process outside of it. On a
// busy machine, that is too little for clusters: their nodes would lose each other. This gives them
// the share of 16 processes.
void raise_cpu_weight(const std::string& group) {
  write_file(group + "/cpu.weight", "1600");   // version 2 of cgroups
  write_file(group + "/cpu.shares", "16384");  // version 1
}

void enable_controllers(const std::string& group) {
  std::istringstream available(read_file(group + "/cgroup.controllers"));
  // Each controller is enabled separately, because one failure would otherwise prevent all others.
  for (std::string name; available >> name;)
    write_file(group + "/cgroup.subtree_control", "+" + name);
}

Status make_in(const Hierarchy& hierarchy, const std::string& path) {
  std::string group = hierarchy.mount;
  const std::string top = group + "/" + fs::path(path).begin()->string();
  for (const auto& part : fs::path(path)) {
    if (hierarchy.v2) enable_controllers(group);
    group += "/" + part.string();
    if (mkdir(group.c_str(), 0755) != 0 && errno != EEXIST) {
      return Status(Code::internal, fmt::format("{}: {}", group, std::strerror(errno)));
    }
    if (!hierarchy.v2) inherit_cpuset(group);
    if (group == top) raise_cpu_weight(group);
  }
  return {};
}

void collect(const fs::path& group, std::vector<fs::path>& groups) {
  std::error_code error;
  groups.push_back(group);
  for (const auto& entry : fs::directory_iterator(group, error)) {
    if (entry.is_directory(error)) collect(entry.path(), groups);
  }
}

// Returns the group and all groups below it, parents first. Empty if the group does not exist.
std::vector<fs::path> groups_below(const Hierarchy& hierarchy, const std::string& path) {
  std::vector<fs::path> groups;
  fs::path top = fs::path(hierarchy.mount) / path;
  std::error_code error;
  if (fs::is_directory(top, error)) collect(top, groups);
  return groups;
}

void set_frozen(const std::string& path, bool frozen) {
  for (const auto& hierarchy : hierarchies()) {
    if (hierarchy.v2 || !fs::exists(fs::path(hierarchy.mount) / path / "freezer.state")) continue;
    for (const auto& group : groups_below(hierarchy, path))
      write_file(group / "freezer.state", frozen ? "FROZEN" : "THAWED");
  }
}

std::string freeze_file(const std::string& path) {
  for (const auto& hierarchy : hierarchies())
    if (hierarchy.v2) return fmt::format("{}/{}/cgroup.freeze", hierarchy.mount, path);
  return "";
}

bool kill_by_kernel(const std::string& path) {
  bool done = false;
  for (const auto& hierarchy : hierarchies()) {
    std::string file = fmt::format("{}/{}/cgroup.kill", hierarchy.mount, path);
    if (hierarchy.v2 && fs::exists(file)) done = write_file(file, "1") || done;
  }
  return done;
}

}  // namespace

Status make_cgroup(const std::string& path) {
  auto all = hierarchies();
  if (all.empty()) return Status(Code::unavailable, "no cgroup hierarchy is mounted");
  for (const auto& hierarchy : all) {
    // The removal of another cluster can delete the shared parent while it is still empty.
    Status status = make_in(hierarchy, path + "/daemon");
    if (!status.ok()) status = make_in(hierarchy, path + "/daemon");
    if (!status.ok()) return status;
  }
  return {};
}

Status enter_cgroup(const std::string& path) {
  for (const auto& hierarchy : hierarchies()) {
    std::string file = fmt::format("{}/{}/daemon/cgroup.procs", hierarchy.mount, path);
    if (!write_file(file, std::to_string(getpid()))) {
      return Status(Code::internal, fmt::format("{}: {}", file, std::strerror(errno)));
    }
  }
  return {};
}

std::set<pid_t> cgroup_members(const std::string& path) {
  std::set<pid_t> members;
  for (const auto& hierarchy : hierarchies()) {
    for (const auto& group : groups_below(hierarchy, path)) {
      std::istringstream in(read_file(group / "cgroup.procs"));
      // 0 means a process in another PID namespace.
      for (pid_t pid; in >> pid;) {
        if (pid > 0) members.insert(pid);
      }
    }
  }
  return members;
}

bool freeze_cgroup(const std::string& path, bool frozen) {
  return write_file(freeze_file(path), frozen ? "1" : "0");
}

bool is_cgroup_frozen(const std::string& path) {
  return read_file(freeze_file(path)) == "1\n";
}

Status kill_cgroup(const std::string& path) {
  bool by_kernel = kill_by_kernel(path);
  // Frozen processes cannot create new processes while they are being killed.
  if (!by_kernel) set_frozen(path, true);
  for (pid_t pid : cgroup_members(path)) kill(pid, SIGKILL);
  set_frozen(path, false);  // also for groups that a fault has frozen, whose processes cannot die
  for (int attempt = 0; attempt < gone_attempts_max; ++attempt) {
    auto members = cgroup_members(path);
    if (members.empty()) return {};
    for (pid_t pid : members) kill(pid, SIGKILL);
    std::this_thread::sleep_for(gone_pause);
  }
  return Status(Code::timeout, fmt::format("processes of {} do not die", path));
}

Status remove_cgroup(const std::string& path) {
  Status first;
  // runc also creates groups in named hierarchies.
  for (const auto& hierarchy : hierarchies(true)) {
    auto groups = groups_below(hierarchy, path);
    std::reverse(groups.begin(), groups.end());
    for (const auto& group : groups) {
      int failed = rmdir(group.c_str());
      for (int i = 0; failed != 0 && errno == EBUSY && i < gone_attempts_max; ++i) {
        std::this_thread::sleep_for(gone_pause);
        failed = rmdir(group.c_str());
      }
      if (failed != 0 && first.ok()) {
        first = Status(Code::internal, fmt::format("{}: {}", group.string(), std::strerror(errno)));
      }
    }
    // Shared parents remain as long as they contain other groups, because rmdir fails for them.
    for (fs::path up = fs::path(path).parent_path(); !up.empty(); up = up.parent_path()) {
      rmdir((fs::path(hierarchy.mount) / up).c_str());
    }
  }
  return first;
}

}  // namespace shoal::local
