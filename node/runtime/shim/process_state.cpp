#include "node/runtime/shim/process_state.hpp"

#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>

#include "node/runtime/shim/host/files.hpp"

namespace shoal::shim {
namespace {

struct Limit {
  decltype(RLIMIT_CORE) resource;
  rlim_t soft, hard;
};

// The same limits as systemd sets for a service, except the number of processes, which the pids
// cgroup limits.
constexpr Limit limits[] = {
    {RLIMIT_CPU, RLIM_INFINITY, RLIM_INFINITY},
    {RLIMIT_FSIZE, RLIM_INFINITY, RLIM_INFINITY},
    {RLIMIT_DATA, RLIM_INFINITY, RLIM_INFINITY},
    {RLIMIT_STACK, 8 << 20, RLIM_INFINITY},
    {RLIMIT_CORE, 0, RLIM_INFINITY},
    {RLIMIT_RSS, RLIM_INFINITY, RLIM_INFINITY},
    {RLIMIT_NPROC, RLIM_INFINITY, RLIM_INFINITY},
    {RLIMIT_NOFILE, 1024, 512 << 10},
    {RLIMIT_MEMLOCK, 8 << 20, 8 << 20},
    {RLIMIT_AS, RLIM_INFINITY, RLIM_INFINITY},
    {RLIMIT_LOCKS, RLIM_INFINITY, RLIM_INFINITY},
    {RLIMIT_SIGPENDING, RLIM_INFINITY, RLIM_INFINITY},
    {RLIMIT_MSGQUEUE, 819'200, 819'200},
    {RLIMIT_NICE, 0, 0},
    {RLIMIT_RTPRIO, 0, 0},
    {RLIMIT_RTTIME, RLIM_INFINITY, RLIM_INFINITY},
};

void reset_limits() {
  for (const Limit& limit : limits) {
    rlimit wanted{limit.soft, limit.hard};
    if (setrlimit(limit.resource, &wanted) == 0) continue;
    rlimit inherited;
    if (getrlimit(limit.resource, &inherited) != 0) continue;
    wanted.rlim_max = std::min(limit.hard, inherited.rlim_max);
    wanted.rlim_cur = std::min(limit.soft, wanted.rlim_max);
    setrlimit(limit.resource, &wanted);
  }
}

void reset_scheduling() {
  sched_param none{};
  sched_setscheduler(0, SCHED_OTHER, &none);
  setpriority(PRIO_PROCESS, 0, 0);
  constexpr int io_of_process = 1;  // IOPRIO_WHO_PROCESS; class 0 follows the nice value
  syscall(SYS_ioprio_set, io_of_process, 0, 0);
  cpu_set_t all;
  memset(&all, 0xff, sizeof all);  // the kernel ignores processors that the cpuset does not allow
  sched_setaffinity(0, sizeof all, &all);
}

// Clears the capabilities that a program would keep after changing its user. This does not restrict
// root.
void clear_capabilities() {
  prctl(PR_SET_SECUREBITS, 0, 0, 0, 0);
  prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0);
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3]{};
  if (syscall(SYS_capget, &header, sets) != 0) return;
  for (auto& set : sets) set.inheritable = 0;
  syscall(SYS_capset, &header, sets);
}

// The kernel's own structure. The C library does not allow access to the two signals that its
// threads use, and posix_spawn may leave them ignored.
struct KernelAction {
  void (*handler)(int);
  unsigned long flags;
  void (*restorer)();
  uint64_t mask;
};

}  // namespace

void reset_process_state() {
  umask(022);
  reset_scheduling();  // first, because it may depend on the inherited RLIMIT_NICE
  reset_limits();
  clear_capabilities();
  personality(PER_LINUX);
  prctl(PR_SET_THP_DISABLE, 0, 0, 0, 0);
  constexpr int join_session_keyring = 1;
  syscall(SYS_keyctl, join_session_keyring, nullptr);
}

void default_signals() {
  constexpr int signals = 64;
  KernelAction usual{SIG_DFL, 0, nullptr, 0};
  for (int number = 1; number <= signals; ++number)
    syscall(SYS_rt_sigaction, number, &usual, nullptr, sizeof usual.mask);
  uint64_t none = 0;
  syscall(SYS_rt_sigprocmask, SIG_SETMASK, &none, nullptr, sizeof none);
}

void set_oom_score(int score) {
  write_file("/proc/self/oom_score_adj", std::to_string(score));
}

}  // namespace shoal::shim
