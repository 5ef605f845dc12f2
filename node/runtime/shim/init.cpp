#include "node/runtime/shim/init.hpp"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>

#include "node/base/c_strings.hpp"
#include "node/runtime/shim/host/files.hpp"

namespace shoal::shim {
namespace {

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

// Forwards signals to the program until it ends, and returns its wait status. If the shim dies
// first, kills the whole container, because shoald then reports it as lost.
int follow(pid_t program, pid_t shim) {
  sigset_t all;
  sigfillset(&all);
  while (getppid() == shim) {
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
  while (kill_children_except({}) > 0) wait(nullptr);
  _exit(125);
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

// Without root, only a user namespace allows mounts. The process keeps its user and group in it.
bool make_mount_namespace() {
  if (geteuid() == 0) return unshare(CLONE_NEWNS) == 0;
  const std::string user = std::to_string(geteuid()), group = std::to_string(getegid());
  return unshare(CLONE_NEWUSER | CLONE_NEWNS) == 0 && write_file("/proc/self/setgroups", "deny") &&
         write_file("/proc/self/uid_map", user + " " + user + " 1") &&
         write_file("/proc/self/gid_map", group + " " + group + " 1");
}

void enter_pod(const InitSpec& spec, int error) {
  if (spec.sandbox.network && setns(spec.sandbox.network.get(), CLONE_NEWNET) != 0)
    give_up(error, with_errno("cannot enter the pod's network"));
  if (!make_mount_namespace())
    give_up(
        error,
        with_errno(
            "pods need root with CAP_SYS_ADMIN, or another user and unprivileged user namespaces"));
  std::string why;
  if (!enter_root_fs(spec.root_fs, why)) give_up(error, why);
}

void set_user_and_groups(const runtime::ContainerSpec& spec, int error) {
  if (!spec.run_as_user && !spec.run_as_group && spec.groups.empty()) return;
  const gid_t group = spec.run_as_group.value_or(0);
  std::vector<gid_t> groups{group};
  groups.insert(groups.end(), spec.groups.begin(), spec.groups.end());
  if (setgroups(groups.size(), groups.data()) != 0 || setresgid(group, group, group) != 0)
    give_up(error, with_errno("cannot run as group " + std::to_string(group)));

  const uid_t user = spec.run_as_user.value_or(geteuid());
  // Programs may open /dev/stdout and /dev/stderr again, which requires that their user owns the
  // pipe.
  for (int output : {1, 2})
    if (fchown(output, user, group) != 0)
      give_up(error, with_errno("cannot give the output to user " + std::to_string(user)));
  if (setresuid(user, user, user) != 0)
    give_up(error, with_errno("cannot run as user " + std::to_string(user)));
}

}  // namespace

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

void run_init(const InitSpec& spec, InitPipes pipes) {
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  prctl(PR_SET_NAME, "shoal-init");
  setsid();
  char go = 0;
  if (read(pipes.go.get(), &go, 1) != 1) _exit(125);
  // follow() receives the blocked signals.
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, nullptr);
  enter_pod(spec, pipes.error.get());
  prctl(PR_SET_PDEATHSIG, SIGCHLD);  // wakes follow() when the shim dies

  pid_t program = fork();
  if (program == 0) start_program(spec, pipes);
  if (program < 0) give_up(pipes.error.get(), with_errno("fork"));
  int status_fd = keep_only(pipes.status.release());
  int status = follow(program, spec.shim);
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
  auto argv = node::c_strings(words);
  auto envp = node::c_strings(variables);

  if (!spec.working_dir.empty() && chdir(spec.working_dir.c_str()) != 0)
    give_up(error, with_errno("cannot enter workingDir " + spec.working_dir));
  set_user_and_groups(spec, error);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  default_signals();
  environ = envp.data();
  execvp(argv[0], argv.data());
  give_up(error, with_errno("cannot run \"" + words[0] + "\""));
}

int kill_children_except(const std::vector<pid_t>& spare) {
  // The list has a space after each number.
  const std::string pids = read_file("/proc/thread-self/children");
  int killed = 0;
  for (size_t at = 0; pids.find(' ', at) != pids.npos; at = pids.find(' ', at) + 1) {
    const pid_t pid = atoi(pids.c_str() + at);
    if (std::ranges::count(spare, pid) == 0 && kill(pid, SIGKILL) == 0) ++killed;
  }
  return killed;
}

}  // namespace shoal::shim
