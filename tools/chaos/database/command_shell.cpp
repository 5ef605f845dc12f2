// Starts the shell, and separates the output of one command from that of the next.

#include "tools/chaos/database/command_shell.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/base/spawn/spawn.hpp"
#include "schema/base/escaping.hpp"
#include "schema/base/socket_pair.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t command_output_bytes_max = 4096;
constexpr int shell_poll_ms = 50;
// The shell prints this and the exit code after each command.
constexpr std::string_view exit_marker = "shoal-chaos-exit-code=";

// Sets `reading` to one end of a new pipe, and returns the end for writing.
Fd open_output_pipe(Fd& reading) {
  int ends[2] = {-1, -1};
  (void)!pipe2(ends, O_CLOEXEC);
  reading.reset(ends[0]);
  return Fd(ends[1]);
}

// Reads once, and keeps only the last bytes in `tail`. Closes the pipe when its input has ended.
void read_tail(Fd& pipe, std::string& tail) {
  char bytes[command_output_bytes_max];
  const ssize_t count = TEMP_FAILURE_RETRY(read(pipe.get(), bytes, sizeof bytes));
  if (count <= 0) return pipe.reset();

  tail.append(bytes, count);
  if (tail.size() > sizeof bytes) tail.erase(0, tail.size() - sizeof bytes);
}

}  // namespace

// stdin is a socket, because a write to it can fail without SIGPIPE.
void CommandShell::start_shell() {
  auto [ours, in] = socket_pair();
  if (!ours) return;
  in_ = std::move(ours);
  const Fd out = open_output_pipe(out_);
  const Fd err = open_output_pipe(err_);

  const auto pid = node::spawn_program({.command = {"/bin/sh", "-c", shell_},
                                        .files = {in.get(), out.get(), err.get()},
                                        .leads = node::Spawn::Leads::group});
  pid_ = pid.ok() ? *pid : 0;
}

void CommandShell::kill_shell() {
  if (pid_ == 0) return;
  kill(-pid_, SIGKILL);
  TEMP_FAILURE_RETRY(waitpid(pid_, nullptr, 0));
  pid_ = 0;
}

CommandOutput CommandShell::run(const std::string& variables, const std::string& command,
                                Duration timeout, const std::stop_token& stop) {
  if (pid_ == 0) start_shell();
  const std::string line = fmt::format("{} sh -c {} </dev/null; echo {}$?\n", variables,
                                       shell_quoted(command), exit_marker);
  send(in_.get(), line.data(), line.size(), MSG_NOSIGNAL | MSG_DONTWAIT);

  CommandOutput output;
  const MonoTime deadline = system_clock().mono() + timeout;
  while ((out_ || err_) && !stop.stop_requested() && system_clock().mono() < deadline) {
    pollfd pipes[] = {{out_.get(), POLLIN, 0}, {err_.get(), POLLIN, 0}};
    poll(pipes, std::size(pipes), shell_poll_ms);
    if (pipes[0].revents) read_tail(out_, output.out);
    if (pipes[1].revents) read_tail(err_, output.err);

    const size_t marker = output.out.rfind(exit_marker);
    if (marker == std::string::npos || !output.out.ends_with('\n')) continue;
    output.exit_code = std::atoi(output.out.c_str() + marker + exit_marker.size());
    output.out.resize(marker);
    return output;
  }

  output.err += out_ ? " (it did not end in time)" : " (its shell has ended)";
  kill_shell();
  return output;
}

}  // namespace shoal::chaos
