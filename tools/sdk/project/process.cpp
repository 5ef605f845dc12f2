#include "tools/sdk/project/process.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <thread>

#include "node/base/c_strings.hpp"

namespace shoal::project {
namespace {

constexpr int session_fd_in_program = 3;
constexpr std::string_view session_variable = "SHOAL_CONTROLLER_FD=";
constexpr Duration end_poll_gap = 2ms;

Status system_error(const std::string& what, int error = errno) {
  return {Code::internal, fmt::format("{}: {}", what, std::strerror(error))};
}

std::vector<std::string> environment_of(const ProcessOptions& options) {
  std::vector<std::string> all = options.environment;
  all.push_back("PYTHONUNBUFFERED=1");
  if (options.session) all.push_back(fmt::format("{}{}", session_variable, session_fd_in_program));
  for (char** entry = environ; *entry; ++entry) {
    const std::string_view variable = *entry;
    const auto name = variable.substr(0, variable.find('=') + 1);
    if (name != session_variable &&
        std::ranges::none_of(all, [&](const auto& set) { return set.starts_with(name); }))
      all.emplace_back(variable);
  }
  return all;
}

// Runs between fork and exec, so it must not allocate. Returns only if the program cannot start.
void become_program(char** command, char** environment, const ProcessOptions& options, int session,
                    pid_t parent) {
  if (!options.interactive || !isatty(STDIN_FILENO)) setpgid(0, 0);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) return;
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  signal(SIGPIPE, SIG_DFL);
  // It may write to the terminal, although its group is in the background.
  signal(SIGTTOU, SIG_IGN);
  // NOLINTBEGIN(android-cloexec-*): close_range() below marks these descriptors.
  if (!options.interactive) dup2(open("/dev/null", O_RDONLY), STDIN_FILENO);
  const int errors = dup(options.stderr_fd);
  // NOLINTEND(android-cloexec-*)
  dup2(options.stdout_fd, STDOUT_FILENO);
  dup2(errors, STDERR_FILENO);
  if (session >= 0) dup2(session, session_fd_in_program);
  close_range(session_fd_in_program, ~0U, CLOSE_RANGE_CLOEXEC);
  if (session >= 0) fcntl(session_fd_in_program, F_SETFD, 0);
  execvpe(command[0], command, environment);
}

// Returns false after the deadline.
bool wait_for(int fd, short events, MonoTime deadline) {
  for (;;) {
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(deadline - system_clock().mono());
    pollfd wanted = {fd, events, 0};
    const int ready = poll(&wanted, 1, static_cast<int>(std::max<int64_t>(left.count(), 0)));
    if (ready >= 0 || errno != EINTR) return ready > 0;
  }
}

}  // namespace

Result<std::unique_ptr<Process>> Process::start(const Program& program,
                                                const ProcessOptions& options) {
  const auto variables = environment_of(options);
  auto command = node::c_strings(program.command);
  auto environment = node::c_strings(variables);
  std::unique_ptr<Process> process(new Process);
  int session[2] = {-1, -1};
  if (options.session && socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, session) != 0)
    return system_error("cannot create a socket");
  process->session_fd_ = session[0];
  int report[2] = {-1, -1};  // carries errno if exec fails
  const pid_t parent = getpid();
  const pid_t pid = pipe2(report, O_CLOEXEC) == 0 ? fork() : -1;
  if (pid == 0) {
    become_program(command.data(), environment.data(), options, session[1], parent);
    const int error = errno;
    (void)!write(report[1], &error, sizeof error);
    _exit(127);
  }
  int error = pid < 0 ? errno : 0;
  process->pid_ = std::max(pid, 0);
  close(session[1]);
  close(report[1]);
  while (read(report[0], &error, sizeof error) < 0 && errno == EINTR) continue;
  close(report[0]);
  if (error != 0) return system_error("cannot start " + program.command.front(), error);
  return process;
}

Process::~Process() {
  if (pid_ > 0) stop({});
  close(session_fd_);
}

Status Process::send(std::string_view message, Duration timeout) {
  const MonoTime deadline = system_clock().mono() + timeout;
  while (!message.empty()) {
    const ssize_t sent =
        ::send(session_fd_, message.data(), message.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    if (sent >= 0)
      message.remove_prefix(static_cast<size_t>(sent));
    else if (errno != EAGAIN && errno != EINTR)
      return {Code::unavailable, "the program has closed its session"};
    else if (!wait_for(session_fd_, POLLOUT, deadline))
      return {Code::timeout, "the program does not read from its session"};
  }
  return {};
}

Result<Bytes> Process::receive(Duration timeout) {
  const MonoTime deadline = system_clock().mono() + timeout;
  for (;;) {
    SHOAL_ASSIGN(auto message, received_.next());
    if (message) return std::move(*message);
    if (!wait_for(session_fd_, POLLIN, deadline))
      return Status(Code::timeout, "the program has not answered in time");
    char buffer[65536];
    const ssize_t count = read(session_fd_, buffer, sizeof buffer);
    if (count > 0)
      received_.feed({buffer, static_cast<size_t>(count)});
    else if (count == 0 || errno != EINTR)
      return Status(Code::unavailable, "the program has closed its session");
  }
}

std::optional<std::string> Process::ended(Duration timeout) {
  const MonoTime deadline = system_clock().mono() + timeout;
  while (!end_) {
    siginfo_t facts = {};
    const int result = waitid(P_PID, static_cast<id_t>(pid_), &facts, WEXITED | WNOHANG | WNOWAIT);
    if (result != 0 || facts.si_pid == pid_) {
      if (result == 0)
        kill(-pid_, SIGKILL);  // its children; the zombie keeps the group's ID in use
      waitpid(pid_, nullptr, WNOHANG);
      succeeded_ = facts.si_code == CLD_EXITED && facts.si_status == 0;
      const char* name = sigabbrev_np(facts.si_status);
      end_ = result != 0 || facts.si_code == CLD_EXITED
                 ? fmt::format("exited with code {}", facts.si_status)
                 : fmt::format("was killed by SIG{}", name ? name : "RT");
    } else if (system_clock().mono() >= deadline) {
      break;
    } else {
      std::this_thread::sleep_for(end_poll_gap);
    }
  }
  return end_;
}

void Process::stop(Duration grace) {
  if (ended()) return;
  if (grace > Duration{}) kill(pid_, SIGTERM);
  if (ended(grace)) return;
  kill(pid_, SIGKILL);
  while (!ended(1s)) continue;
}

}  // namespace shoal::project
