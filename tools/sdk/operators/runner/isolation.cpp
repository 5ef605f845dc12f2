#include "tools/sdk/operators/runner/isolation.hpp"

#include <fmt/format.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "node/base/folder_entries.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "tools/machines/local/processes.hpp"

namespace shoal::operators {
namespace {

constexpr size_t family_size_max = 64;

bool write_setting(const std::string& name, const std::string& text) {
  return (std::ofstream("/proc/self/" + name) << text << std::flush).good();
}

// The process keeps its user and group, and gains privileges over its own namespaces.
bool enter_user_namespace() {
  const auto user = fmt::format("{0} {0} 1", geteuid()),
             group = fmt::format("{0} {0} 1", getegid());
  return unshare(CLONE_NEWUSER) == 0 && write_setting("uid_map", user) &&
         write_setting("setgroups", "deny") && write_setting("gid_map", group);
}

// Some systems allow a user namespace but nothing in it, and a process cannot leave one.
bool works_in_child(bool with_user_namespace) {
  const pid_t child = fork();
  if (child == 0)
    _exit((!with_user_namespace || enter_user_namespace()) && isolate_thread().ok() ? 0 : 1);
  int status = -1;
  return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

}  // namespace

bool prepare_isolation() {
  return works_in_child(false) || (works_in_child(true) && enter_user_namespace());
}

Status isolate_thread() {
  if (unshare(CLONE_NEWNET) != 0) return local::errno_status("cannot create a network namespace");
  const Fd fd(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ifreq request = {};
  std::strcpy(request.ifr_name, "lo");
  request.ifr_flags = IFF_UP;
  if (ioctl(fd.get(), SIOCSIFFLAGS, &request) == 0) return {};
  return local::errno_status("cannot start the loopback interface");
}

std::vector<pid_t> family_of(pid_t pid) {
  std::vector<pid_t> family = {pid};
  for (size_t i = 0; i < family.size() && family.size() < family_size_max; ++i)
    for (const pid_t child : local::children_of(family[i])) family.push_back(child);
  return family;
}

bool any_is_busy(const std::vector<pid_t>& processes) {
  namespace fs = std::filesystem;
  const auto network_of = [](const fs::path& thread) {
    std::error_code gone;
    return fs::read_symlink(thread / "ns/net", gone);
  };
  const fs::path own_network = network_of("/proc/thread-self");
  for (const pid_t pid : processes) {
    for (const auto& thread : node::entries_of(fmt::format("/proc/{}/task", pid))) {
      if (thread.filename() == std::to_string(gettid())) continue;
      if (pid == getpid() && network_of(thread) != own_network) continue;
      const std::string stat = read_file(thread.string() + "/stat");
      const size_t state = stat.rfind(") ") + 2;
      if (state < stat.size() && (stat[state] == 'R' || stat[state] == 'D')) return true;
    }
  }
  return false;
}

}  // namespace shoal::operators
