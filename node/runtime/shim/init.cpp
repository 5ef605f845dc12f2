#include "node/runtime/shim/init.hpp"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <tuple>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/seccomp.hpp"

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

[[noreturn]] void give_up(int error, const std::string& why) {
  [[maybe_unused]] ssize_t reported = write(error, why.data(), why.size());
  _exit(125);
}

// Closes all file descriptors except `fd`, which becomes number 3. Standard input, output and error
// become /dev/null.
int keep_only(int fd) {
  int null = open("/dev/null", O_RDWR | O_CLOEXEC);
  for (int i = 0; i < 3; ++i) dup2(null, i);
  int kept = dup2(fd, 3);
  syscall(SYS_close_range, 4u, ~0u, 0u);
  return kept;
}

// Forwards signals to the program until it ends. Returns its wait status.
int follow(pid_t program) {
  sigset_t all;
  sigfillset(&all);
  for (;;) {
    siginfo_t got;
    if (sigwaitinfo(&all, &got) < 0) continue;
    if (got.si_signo != SIGCHLD) {
      kill(program, got.si_signo);
      continue;
    }
    int status = 0;
    for (pid_t ended; (ended = waitpid(-1, &status, WNOHANG)) > 0;)
      if (ended == program) return status;
  }
}

void start_program(const InitSpec& spec, InitPipes& pipes) {
  int null = open("/dev/null", O_RDONLY | O_CLOEXEC);
  setsid();
  dup2(null, 0);
  dup2(pipes.out.get(), 1);
  dup2(pipes.err.get(), 2);
  std::vector<std::string> words = spec.container.command;
  words.insert(words.end(), spec.container.args.begin(), spec.container.args.end());
  set_oom_score(spec.container.resources.oom_score_adj);
  exec_program(spec.container, words, pipes.error.get());
}

void isolate(const InitSpec& spec, int error) {
  std::string why;
  if (spec.isolation == Isolation::root && !join(spec.sandbox))
    give_up(error, with_errno("cannot enter the pod's namespaces"));
  // If the kernel refuses this in a user namespace, the container keeps the name of its node.
  if (spec.isolation == Isolation::user)
    std::ignore = sethostname(spec.hostname.data(), std::min<size_t>(spec.hostname.size(), 64));
  if (spec.isolation != Isolation::plain && !enter_root_fs(spec.root_fs, spec.container, why))
    give_up(error, why);
}

// The user, the groups and the rights that the program will have.
void set_identity(const runtime::ContainerSpec& spec, int error) {
  constexpr int capabilities = 64;  // more than any kernel knows
  bool no_new_privileges = spec.no_new_privileges;
  for (int each = 0; each < capabilities; ++each) {
    if (spec.capabilities >> each & 1 || prctl(PR_CAPBSET_READ, each, 0, 0, 0) != 1) continue;
    if (prctl(PR_CAPBSET_DROP, each, 0, 0, 0) == 0) continue;
    if (geteuid() == 0) give_up(error, with_errno("cannot drop a capability"));
    // Other users have no capabilities. This keeps them from gaining any.
    no_new_privileges = true;
  }
  // This needs the capabilities that the change of the user takes away.
  if (spec.seccomp.type == runtime::SecurityProfile::Type::runtime_default &&
      !apply_default_seccomp())
    give_up(error, with_errno("cannot apply the seccomp profile"));
  if (spec.run_as_user || spec.run_as_group || !spec.groups.empty()) {
    gid_t group = spec.run_as_group.value_or(0);
    std::vector<gid_t> groups{group};
    groups.insert(groups.end(), spec.groups.begin(), spec.groups.end());
    if (setgroups(groups.size(), groups.data()) != 0 || setresgid(group, group, group) != 0)
      give_up(error, with_errno("cannot run as group " + std::to_string(group)));
    uid_t user = spec.run_as_user.value_or(geteuid());
    // Programs may open /dev/stdout and /dev/stderr again, which requires that their user owns the
    // pipe.
    for (int output : {1, 2})
      if (fchown(output, user, group) != 0)
        give_up(error, with_errno("cannot give the output to user " + std::to_string(user)));
    if (setresuid(user, user, user) != 0)
      give_up(error, with_errno("cannot run as user " + std::to_string(user)));
  }
  if (no_new_privileges && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
    give_up(error, with_errno("cannot forbid privilege escalation"));
}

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

int init_clone_flags(const InitSpec& spec) {
  int flags = SIGCHLD;
  if (spec.isolation == Isolation::plain) return flags;
  flags |= CLONE_NEWNS;
  if (!spec.root_fs.host_pid) flags |= CLONE_NEWPID;
  if (spec.isolation == Isolation::user) flags |= CLONE_NEWUSER | CLONE_NEWUTS | CLONE_NEWIPC;
  return flags;
}

void run_init(const InitSpec& spec, InitPipes pipes) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  prctl(PR_SET_NAME, "shoal-init");
  setsid();
  char go = 0;
  if (read(pipes.go.get(), &go, 1) != 1) _exit(125);
  // Signals are blocked and not ignored, because process 1 of a PID namespace only receives signals
  // that it blocks or handles.
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, nullptr);
  isolate(spec, pipes.error.get());
  pid_t program = fork();
  if (program == 0) start_program(spec, pipes);
  if (program < 0) give_up(pipes.error.get(), with_errno("fork"));
  int status_fd = keep_only(pipes.status.release());
  int status = follow(program);
  if (!(init_clone_flags(spec) & CLONE_NEWPID)) kill_children_except({});
  [[maybe_unused]] ssize_t reported = write(status_fd, &status, sizeof status);
  _exit(0);
}

void exec_program(const runtime::ContainerSpec& spec, const std::vector<std::string>& words,
                  int error) {
  std::vector<std::string> variables;
  bool has_path = false;
  for (const auto& [key, value] : spec.env) {
    variables.push_back(key + "=" + value);
    has_path = has_path || key == "PATH";
  }
  if (!has_path)
    variables.push_back("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
  std::vector<char*> argv, envp;
  for (const std::string& word : words) argv.push_back(const_cast<char*>(word.c_str()));
  for (const std::string& variable : variables) envp.push_back(const_cast<char*>(variable.c_str()));
  argv.push_back(nullptr);
  envp.push_back(nullptr);

  if (!spec.working_dir.empty() && chdir(spec.working_dir.c_str()) != 0)
    give_up(error, with_errno("cannot enter workingDir " + spec.working_dir));
  set_identity(spec, error);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  default_signals();
  environ = envp.data();
  execvp(argv[0], argv.data());
  give_up(error, with_errno("cannot run \"" + words[0] + "\""));
}

void kill_children_except(const std::vector<int>& spare) {
  constexpr int rounds_max = 64;  // each round reaches one more generation of processes
  std::string list = "/proc/self/task/" + std::to_string(syscall(SYS_gettid)) + "/children";
  for (int round = 0; round < rounds_max; ++round) {
    std::string pids = read_file(list);
    int killed = 0;
    for (const char* at = pids.c_str(); *at != 0;) {
      char* end;
      int pid = int(strtol(at, &end, 10));
      if (end == at) break;
      at = end + strspn(end, " ");
      if (std::find(spare.begin(), spare.end(), pid) != spare.end()) continue;
      kill(pid, SIGKILL);
      ++killed;
      waitpid(pid, nullptr, 0);
    }
    if (killed == 0) return;
  }
}

}  // namespace shoal::shim
