#include "node/network/child/processes.hpp"

#include <poll.h>
#include <pwd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <sstream>

#include "node/base/folder_entries.hpp"
#include "node/base/spawn/spawn.hpp"
#include "schema/base/socket_pair.hpp"

namespace shoal::network {
namespace {

constexpr const char* record_file = "processes";
// `shoal down` finds the processes of a local node by the first variable. The others tell a build
// with sanitizers where to write its reports.
constexpr const char* inherited_variables[] = {"SHOAL_LOCAL_NODE", "ASAN_OPTIONS", "UBSAN_OPTIONS",
                                               "TSAN_OPTIONS"};
// If memory runs out, the kernel kills pods first, then the child, and shoald last.
constexpr const char* child_oom_score = "-900";

// posix_spawn() cannot change the user, and fork() would copy the page tables of shoald.
std::vector<std::string> without_privileges(const std::vector<std::string>& command,
                                            ChildAccount account) {
  std::vector<std::string> words{"/usr/bin/setpriv", "--no-new-privs"};
  const std::string capabilities = account.manages_network ? "-all,+net_admin" : "-all";
  if (geteuid() == 0)
    words.insert(words.end(), {"--reuid=" + std::to_string(account.user),
                               "--regid=" + std::to_string(account.group), "--clear-groups",
                               "--inh-caps=" + capabilities, "--ambient-caps=" + capabilities,
                               "--bounding-set=" + capabilities});
  words.push_back("--");
  words.insert(words.end(), command.begin(), command.end());
  return words;
}

std::vector<std::string> held_until_released(std::vector<std::string> command) {
  command.insert(command.begin(), {"/bin/sh", "-c", R"(read -r _ && exec "$@" </dev/null)", "sh"});
  return command;
}

std::vector<std::string> child_environment() {
  std::vector<std::string> variables;
  for (const char* name : inherited_variables)
    if (const char* value = getenv(name)) variables.push_back(std::string(name) + "=" + value);
  return variables;
}

}  // namespace

void ChildProcess::release() {
  send(hold.get(), "\n", 1, MSG_NOSIGNAL);  // after a failure, the process exits
  hold.reset();
}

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
  return node::entries_of("/proc/" + std::to_string(id.pid) + "/fd").size();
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
  auto [hold, input] = socket_pair();
  if (!hold) return failure_to("start " + command[0]);
  std::vector<int> files{input.get()};
  files.insert(files.end(), descriptors.begin(), descriptors.end());
  const auto started =
      node::spawn_program({.command = held_until_released(without_privileges(command, account)),
                           .files = files,
                           .environment = child_environment(),
                           .folder = folder,
                           .leads = node::Spawn::Leads::session});
  if (!started.ok())
    return Status(Code::unavailable,
                  "cannot start " + command[0] + ": " + started.status().message());
  const pid_t pid = *started;
  ChildProcess process{.id = guard::identify(pid),
                       .pidfd = Fd(int(syscall(SYS_pidfd_open, pid, 0))),
                       .hold = std::move(hold)};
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

}  // namespace shoal::network
