#include "node/child/processes.hpp"

#include <fcntl.h>
#include <poll.h>
#include <pwd.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <sstream>

namespace shoal::node {
namespace {

constexpr const char* record_file = "processes";
// `shoal down` finds the processes of a local node by this variable.
constexpr const char* marker_variable = "SHOAL_LOCAL_NODE";
// If memory runs out, the kernel kills pods first, then the child, and shoald last.
constexpr const char* child_oom_score = "-900";

std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  for (auto& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

// posix_spawn() cannot change the user, and fork() would copy the page tables of shoald.
std::vector<std::string> without_privileges(const std::vector<std::string>& command,
                                            ChildAccount account) {
  std::vector<std::string> words{"/usr/bin/setpriv", "--no-new-privs"};
  if (geteuid() == 0)
    words.insert(words.end(), {"--reuid=" + std::to_string(account.user),
                               "--regid=" + std::to_string(account.group), "--clear-groups",
                               "--inh-caps=-all", "--bounding-set=-all"});
  words.push_back("--");
  words.insert(words.end(), command.begin(), command.end());
  return words;
}

// Returns 0 or an errno.
int run_program(pid_t& pid, std::vector<std::string> words, const std::string& folder,
                const std::vector<Fd>& descriptors) {
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addchdir_np(&actions, folder.c_str());
  posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0);
  int number = 1;
  for (const auto& each : descriptors)
    posix_spawn_file_actions_adddup2(&actions, each.get(), number++);
  posix_spawn_file_actions_addclosefrom_np(&actions, number);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t signals;
  sigemptyset(&signals);
  posix_spawnattr_setsigmask(&attributes, &signals);
  sigfillset(&signals);
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setflags(&attributes,
                           POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  std::vector<std::string> environment;
  if (const char* marker = getenv(marker_variable))
    environment.push_back(std::string(marker_variable) + "=" + marker);
  const int error = posix_spawn(&pid, words[0].c_str(), &actions, &attributes,
                                pointers_to(words).data(), pointers_to(environment).data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  return error;
}

}  // namespace

std::optional<std::string> ChildProcess::wait(Duration timeout) const {
  pollfd ended{pidfd.get(), POLLIN, 0};
  if (poll(&ended, 1, int(timeout / std::chrono::milliseconds(1))) <= 0) return std::nullopt;
  siginfo_t how{};
  // Only the parent learns the reason. An adopted process has another parent.
  if (waitid(P_PIDFD, pidfd.get(), &how, WEXITED | WNOHANG) != 0) return "unknown";
  return (how.si_code == CLD_EXITED ? "exit code " : "signal ") + std::to_string(how.si_status);
}

void ChildProcess::kill() const {
  signal(SIGKILL);
  (void)wait(std::chrono::seconds(5));
}

size_t ChildProcess::open_files() const {
  std::error_code error;
  size_t count = 0;
  for (std::filesystem::directory_iterator at("/proc/" + std::to_string(id.pid) + "/fd", error);
       !error && at != std::filesystem::directory_iterator(); at.increment(error))
    ++count;
  return count;
}

Result<ChildAccount> account_of(const ChildUser& user) {
  if (geteuid() != 0) return ChildAccount{geteuid(), getegid()};
  passwd entry{}, *found = nullptr;
  char buffer[4096];
  getpwnam_r(user.name, &entry, buffer, sizeof buffer, &found);
  const auto account = found ? ChildAccount{found->pw_uid, found->pw_gid}
                             : ChildAccount{user.fallback_id, user.fallback_id};
  if (account.user == 0 || account.group == 0)
    return Status(Code::forbidden, "the user " + std::string(user.name) + " must not be root");
  return account;
}

Result<ChildProcess> spawn_child(const std::vector<std::string>& command, ChildAccount account,
                                 const std::string& folder, const std::vector<int>& descriptors) {
  std::vector<Fd> above_targets;  // so that no descriptor replaces one that is still needed
  for (const int each : descriptors)
    if (!above_targets.emplace_back(fcntl(each, F_DUPFD_CLOEXEC, int(descriptors.size()) + 1)))
      return failure_to("start " + command[0]);
  pid_t pid = 0;
  if (const int error =
          run_program(pid, without_privileges(command, account), folder, above_targets))
    return Status(Code::unavailable, "cannot start " + command[0] + ": " + std::strerror(error));
  ChildProcess process{.id = guard::identify(pid),
                       .pidfd = Fd(int(syscall(SYS_pidfd_open, pid, 0)))};
  if (!process.pidfd) {
    const Status status = failure_to("watch " + command[0]);
    ::kill(pid, SIGKILL);
    waitpid(pid, nullptr, 0);
    return status;
  }
  shim::write_file("/proc/" + std::to_string(pid) + "/oom_score_adj", child_oom_score);
  return process;
}

// Each line of the record is: PID START-TICKS SERIAL DRAIN-END-MS [VERSION]
std::vector<ChildProcess> read_processes(const std::string& folder) {
  std::vector<ChildProcess> processes;
  std::istringstream lines(shim::read_file(folder + "/" + record_file));
  for (std::string line; std::getline(lines, line);) {
    ChildProcess each;
    std::istringstream(line) >> each.id.pid >> each.id.start_ticks >> each.serial >>
        each.drain_end_ms >> each.version;
    each.pidfd.reset(guard::open_process(each.id));
    if (each.pidfd) processes.push_back(std::move(each));
  }
  return processes;
}

Status write_processes(const std::string& folder, const std::vector<ChildProcess>& processes) {
  std::ostringstream text;
  for (const auto& each : processes)
    text << each.id.pid << ' ' << each.id.start_ticks << ' ' << each.serial << ' '
         << each.drain_end_ms << ' ' << each.version << '\n';
  if (shim::write_record(folder, record_file, text.str(), false)) return {};
  return failure_to("write to " + folder);
}

}  // namespace shoal::node
