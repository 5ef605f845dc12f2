#include "node/guard/fence.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "node/guard/page.hpp"
#include "schema/base/fd.hpp"

namespace shoal::guard {
namespace {

constexpr int cgroup_depth_max = 16;
constexpr useconds_t fence_tick_us = 50'000;
constexpr unsigned reopen_every_ticks = 5;

void write_setting(int folder, const char* file, std::string_view value) {
  const Fd fd(openat(folder, file, O_WRONLY | O_CLOEXEC));
  if (!fd) return;
  [[maybe_unused]] const ssize_t written = write(fd.get(), value.data(), value.size());
}

// Calls `visit` with the name and a descriptor of each subfolder.
template <class Visit>
void each_subfolder(int folder, Visit visit) {
  alignas(dirent64) char entries[2048];
  for (ssize_t size; (size = getdents64(folder, entries, sizeof entries)) > 0;) {
    for (ssize_t at = 0; at < size;) {
      const auto* entry = reinterpret_cast<const dirent64*>(entries + at);
      at += entry->d_reclen;
      const std::string_view name = entry->d_name;
      if (entry->d_type != DT_DIR || name == "." || name == "..") continue;
      const Fd inner(openat(folder, entry->d_name, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
      if (inner) visit(name, inner.get());
    }
  }
}

size_t kill_members(int cgroup) {
  const Fd fd(openat(cgroup, "cgroup.procs", O_RDONLY | O_CLOEXEC));
  if (!fd) return 0;
  size_t killed = 0;
  pid_t pid = 0;
  char text[1024];
  for (ssize_t size; (size = read(fd.get(), text, sizeof text)) > 0;) {
    for (const char c : std::string_view(text, size_t(size))) {
      if (c == '\n' && pid > 1) killed += kill(pid, SIGKILL) == 0;
      pid = c == '\n' ? 0 : pid * 10 + (c - '0');
    }
  }
  return killed;
}

size_t kill_tree(int cgroup, int depth) {
  size_t killed = kill_members(cgroup);
  if (depth < cgroup_depth_max)
    each_subfolder(cgroup,
                   [&](std::string_view, int inner) { killed += kill_tree(inner, depth + 1); });
  return killed;
}

void reopen_pod(int cgroup) {
  const Fd fd(openat(cgroup, "pids.max", O_RDONLY | O_CLOEXEC));
  if (!fd) return;
  char first = 0;
  if (read(fd.get(), &first, 1) == 1 && first == '0') write_setting(cgroup, "pids.max", "max");
}

// Tells shoald that no fence runs, which a guard that is stopped cannot do. Returns false if a
// lease was granted meanwhile, because its pod may have started.
bool retire(LeaseTable& table) {
  int32_t own = getpid(), none = 0;
  const bool withdrawn = table.fence_pid.compare_exchange_strong(own, none);
  if (table.count_valid(boot_now_ns()) == 0) return true;
  if (withdrawn) table.fence_pid.compare_exchange_strong(none, own);
  return false;
}

}  // namespace

size_t enforce_leases(const LeaseTable& table, bool reopen) {
  char path[lease_folder_bytes_max] = {};
  if (table.folder().copy(path, sizeof path - 1) == 0) return 0;
  const Fd folder(open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!folder) return 0;
  size_t killed = 0;
  each_subfolder(folder.get(), [&](std::string_view pod, int cgroup) {
    if (const int64_t now = boot_now_ns(); table.deadline_of_cgroup(pod) <= now) {
      write_setting(cgroup, "pids.max", "0");
      write_setting(cgroup, "cgroup.kill", "1");  // exists only in cgroup v2
      killed += kill_tree(cgroup, 0);
    } else if (reopen) {
      reopen_pod(cgroup);
    }
  });
  return killed;
}

pid_t start_fence(LeaseTable& table) {
  const pid_t guard = getpid();
  if (const pid_t child = fork(); child != 0) return child > 0 ? child : 0;
  closefrom(0);  // shoald notices the end of the guard by a pipe that nobody else may keep open
  setsid();
  prctl(PR_SET_NAME, "shoal-fence");
  write_setting(AT_FDCWD, "/proc/self/oom_score_adj", "-1000");
  mlockall(MCL_CURRENT | MCL_FUTURE);
  for (unsigned tick = 0;; ++tick, usleep(fence_tick_us)) {
    const bool leased = table.count_valid(boot_now_ns()) > 0;
    if (enforce_leases(table, tick % reopen_every_ticks == 0) == 0 && !leased && retire(table))
      _exit(0);
    const pid_t current = table.fence_pid;
    if (getppid() != guard && current > 0 && current != getpid() && kill(current, 0) == 0) _exit(0);
  }
}

}  // namespace shoal::guard
