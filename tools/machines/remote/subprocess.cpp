#include "tools/machines/remote/subprocess.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "node/base/spawn/spawn.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/text.hpp"

namespace shoal::remote {
namespace {

constexpr size_t output_bytes_max = 64 << 20;
constexpr size_t complaint_lines_max = 12;
constexpr int end_poll_gap_ms = 20;

Status system_error(const std::string& what) {
  return {Code::internal, fmt::format("{}: {}", what, std::strerror(errno))};
}

// Collects what a program writes to one of its descriptors.
struct Capture {
  Fd ours, theirs;
  std::string text;

  Status open() {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) return system_error("cannot create a pipe");
    ours.reset(ends[0]);
    theirs.reset(ends[1]);
    fcntl(ours.get(), F_SETFL, O_NONBLOCK);
    fcntl(ours.get(), F_SETPIPE_SZ, 1 << 16);
    return {};
  }

  // One call empties the pipe.
  void read() {
    if (ours.get() < 0) return;
    char buffer[1 << 16];
    const ssize_t count = ::read(ours.get(), buffer, sizeof buffer);
    if (count == 0) ours.reset();
    if (count > 0) text.append(buffer, std::min(size_t(count), output_bytes_max - text.size()));
  }
};

// Text comes from a file in memory, so a program that does not read it blocks nobody.
Status open_input(const RunOptions& options, Fd& input) {
  if (!options.input_file.empty()) {
    input.reset(open(options.input_file.c_str(), O_RDONLY | O_CLOEXEC));
    return input.get() < 0 ? system_error("cannot read " + options.input_file) : Status();
  }
  input.reset(memfd_create("input", MFD_CLOEXEC));
  const auto& text = options.input;
  if (pwrite(input.get(), text.data(), text.size(), 0) == ssize_t(text.size())) return {};
  return system_error("cannot store the input of a program");
}

Status open_output(const std::string& path, Capture& out) {
  if (path.empty()) return out.open();
  out.theirs.reset(open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  return out.theirs.get() < 0 ? system_error("cannot write " + path) : Status();
}

Result<pid_t> spawn(const std::vector<std::string>& command, int input, int out, int err) {
  const auto pid = node::spawn_program({.command = command, .files = {input, out, err}});
  if (pid.ok()) return pid;
  if (pid.status().code() == Code::not_found)
    return Status(Code::not_found, command[0] + " is not installed");
  return Status(Code::internal, "cannot start " + command[0] + ": " + pid.status().message());
}

}  // namespace

std::string Finished::complaint() const {
  const auto lines = split_at(trim(trim(err).empty() ? out : err), '\n');
  std::string text;
  for (size_t i = lines.size() - std::min(lines.size(), complaint_lines_max); i < lines.size(); ++i)
    text += (text.empty() ? "" : "\n") + std::string(trim(lines[i]).substr(0, 1000));
  // The text may come from another machine, and goes to a terminal.
  std::erase_if(text, [](unsigned char c) { return c < ' ' && c != '\n'; });
  return text.empty() ? fmt::format("a command has ended with the code {}", exit_code) : text;
}

Result<Finished> run_program(const std::vector<std::string>& command, const RunOptions& options) {
  Fd input;
  Capture out, err;
  SHOAL_TRY(open_input(options, input));
  SHOAL_TRY(open_output(options.output_file, out));
  SHOAL_TRY(err.open());
  SHOAL_ASSIGN(const pid_t pid, spawn(command, input.get(), out.theirs.get(), err.theirs.get()));
  out.theirs.reset();
  err.theirs.reset();
  const MonoTime deadline = system_clock().mono() + options.timeout;
  int status = 0;
  // The end of the pipes proves nothing: the program may leave a child that keeps them open.
  for (bool ended = false; !ended;) {
    pollfd pipes[] = {{out.ours.get(), POLLIN, 0}, {err.ours.get(), POLLIN, 0}};
    poll(pipes, 2, err.ours.get() < 0 ? 1 : end_poll_gap_ms);
    ended = waitpid(pid, &status, WNOHANG) != 0;
    out.read();
    err.read();
    if (ended || system_clock().mono() < deadline) continue;
    kill(pid, SIGKILL);
    waitpid(pid, nullptr, 0);
    return Status(Code::timeout, fmt::format("{} has not ended within {} s", command[0],
                                             options.timeout / std::chrono::seconds(1)));
  }
  return Finished{WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status),
                  std::move(out.text), std::move(err.text)};
}

Result<std::string> output_of(const std::vector<std::string>& command, const RunOptions& options) {
  SHOAL_ASSIGN(auto finished, run_program(command, options));
  if (finished.exit_code != 0) return Status(Code::internal, finished.complaint());
  return std::move(finished.out);
}

}  // namespace shoal::remote
