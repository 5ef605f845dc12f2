#include "tools/chaos/workload/local_probes.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <future>

#include "node/base/spawn/spawn.hpp"
#include "schema/base/text.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t output_bytes_kept = 120;
constexpr int exit_poll_ms = 5;

// Returns the PID, which is also that of the process group, or -1.
pid_t spawn_shell(const std::string& command, int output) {
  const auto pid = node::spawn_program({.command = {"sh", "-c", command},
                                        .path = "/bin/sh",
                                        .files = {node::null_device, output, output},
                                        .leads = node::Spawn::Leads::group});
  return pid.ok() ? *pid : -1;
}

// Leaves the zombie in place, so that its PID is not reused before its group is killed.
bool has_exited(pid_t pid) {
  siginfo_t exited{};
  return waitid(P_PID, pid, &exited, WEXITED | WNOHANG | WNOWAIT) != 0 || exited.si_pid != 0;
}

void read_output(int fd, int timeout_ms, std::string& tail) {
  pollfd readable{fd, POLLIN, 0};
  char bytes[65536];
  const ssize_t count = poll(&readable, 1, timeout_ms) > 0 ? read(fd, bytes, sizeof bytes) : 0;
  if (count > 0) tail.append(bytes, count);
  if (tail.size() > output_bytes_kept) tail.erase(0, tail.size() - output_bytes_kept);
}

std::string command_failure(int status, std::string_view output) {
  if (status == 0) return "";
  output = trim(output);
  std::string line(output.substr(output.rfind('\n') + 1));
  std::ranges::replace_if(line, [](unsigned char c) { return c < ' '; }, ' ');
  return (WIFEXITED(status) ? fmt::format("exit code {}", WEXITSTATUS(status))
                            : fmt::format("signal {}", WTERMSIG(status))) +
         (line.empty() ? "" : ": " + line);
}

std::string run_command(const Probe& probe, const std::stop_token& stop) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return "cannot create a pipe";
  const pid_t pid = spawn_shell(probe.command, ends[1]);
  const MonoTime deadline = system_clock().mono() + probe.timeout;
  std::string output, failure = "cannot start /bin/sh";
  if (pid > 0) {
    while (!has_exited(pid) && !stop.stop_requested() && system_clock().mono() < deadline)
      read_output(ends[0], exit_poll_ms, output);
    const bool in_time = has_exited(pid);
    read_output(ends[0], 0, output);
    kill(-pid, SIGKILL);
    int status = -1;
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    failure = in_time ? command_failure(status, output) : "the command did not end in time";
  }
  close(ends[0]);
  close(ends[1]);
  return failure;
}

std::string status_failure(int status) {
  return status < 400 ? "" : fmt::format("HTTP {}", status);
}

}  // namespace

Attempt command_attempt(const Probe& probe) {
  return [probe](const std::stop_token& stop) { return run_command(probe, stop); };
}

Attempt url_attempt(const Probe& probe) {
  http::ClientOptions options;
  options.host = probe.host;
  options.port = probe.port ? probe.port : probe.tls ? 443 : 80;
  options.tls = probe.tls;
  options.connect_timeout = probe.timeout;
  http::ClientRequest request;
  request.target = probe.path;
  request.timeout = probe.timeout;
  // A connection that stays open would hide that new ones fail.
  request.headers.add("connection", "close");
  request.headers.add("user-agent", "shoal-chaos");
  if (!probe.port && probe.host.find(':') == std::string::npos)
    request.headers.add("host", probe.host);
  return [client = std::make_shared<http::Client>(options), request](const std::stop_token& stop) {
    const auto failure = std::make_shared<std::promise<std::string>>();
    auto ended = failure->get_future();
    const auto call = client->send(request, [failure](Result<http::Response> response) {
      failure->set_value(response.ok() ? status_failure(response->status)
                                       : response.status().message());
    });
    const std::stop_callback on_stop(stop, [&] { call->cancel(); });
    return ended.get();
  };
}

Attempt api_attempt(Connections& connections, std::string target, Duration timeout) {
  // After a node has failed to answer, the next attempt uses another one.
  return [&connections, target, timeout, route = size_t{0}](const std::stop_token& stop) mutable {
    const auto& routes = connections.routes();
    const Reply reply = connections.send(routes[route % routes.size()],
                                         {.target = target, .timeout = timeout, .stop = stop});
    if (reply.status == 0 || reply.status >= 500) ++route;
    return reply.status == 0 ? reply.body : status_failure(reply.status);
  };
}

}  // namespace shoal::chaos
