#include "tools/chaos/workload/local_probes.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <future>

#include "actors/runtime/services/io_loop.hpp"
#include "node/base/spawn/spawn.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/machines/local/network.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t output_bytes_kept = 120;
constexpr int exit_poll_ms = 5;
constexpr size_t ingress_addresses_max = 3;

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

// Appends what the command has printed, and keeps only the last bytes.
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

  const std::string end = WIFEXITED(status) ? fmt::format("exit code {}", WEXITSTATUS(status))
                                            : fmt::format("signal {}", WTERMSIG(status));
  return line.empty() ? end : end + ": " + line;
}

// Waits for the command, and kills its process group. Returns the failure, or an empty string.
std::string await_probe_command(pid_t pid, int output_fd, Duration timeout,
                                const std::stop_token& stop) {
  const MonoTime deadline = system_clock().mono() + timeout;
  std::string output;
  while (!has_exited(pid) && !stop.stop_requested() && system_clock().mono() < deadline)
    read_output(output_fd, exit_poll_ms, output);
  const bool in_time = has_exited(pid);
  read_output(output_fd, /*timeout_ms=*/0, output);

  kill(-pid, SIGKILL);
  int status = -1;
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return in_time ? command_failure(status, output) : "the command did not end in time";
}

std::string run_command(const Probe& probe, const std::stop_token& stop) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return "cannot create a pipe";
  const Fd read_end(ends[0]);
  const Fd write_end(ends[1]);

  const pid_t pid = spawn_shell(probe.command, write_end.get());
  if (pid <= 0) return "cannot start /bin/sh";
  return await_probe_command(pid, read_end.get(), probe.timeout, stop);
}

std::string status_failure(int status) {
  return status < 400 ? "" : fmt::format("HTTP {}", status);
}

// Returns the certificate authorities of the cluster's Ingresses and of this machine. If the user
// may not read the former, it returns an empty string, which selects only the latter.
std::string trusted_authorities(const ReadApi& read) {
  const auto secret = read("/api/v1/namespaces/kube-system/secrets/shoal-ingress-ca");
  const auto authority = decode_base64(json::text_at(secret, {"data", "tls.crt"}));
  if (!authority || authority->empty()) return "";
  const char* file = std::getenv("SSL_CERT_FILE");
  return *authority + "\n" + read_file(file ? file : "/etc/ssl/certs/ca-certificates.crt");
}

// Returns the addresses of the Ingress that has this host or this address.
std::vector<std::string> ingress_addresses(const ReadApi& read, const std::string& host) {
  const std::string wildcard = "*" + host.substr(std::min(host.find('.'), host.size()));
  const auto list = read("/apis/networking.k8s.io/v1/ingresses");
  for (const auto& ingress : json::list_at(list, "items")) {
    std::vector<std::string> addresses;
    for (const auto& entry : json::list_at(ingress, {"status", "loadBalancer", "ingress"}))
      if (entry.find("ip") && addresses.size() < ingress_addresses_max)
        addresses.push_back(json::text_at(entry, "ip"));
    if (std::ranges::count(addresses, host)) return addresses;
    for (const auto& rule : json::list_at(ingress, {"spec", "rules"}))
      if (const auto served = json::text_at(rule, "host"); served == host || served == wildcard)
        return addresses;
  }
  return {};
}

// Its thread inherits the network in which the address exists.
Result<std::shared_ptr<IoLoop>> loop_that_reaches(const std::string& address) {
  const auto loop = std::make_shared<IoLoop>();
  Status reached;
  std::jthread([&] {
    reached = local::reach(address);
    if (reached.ok()) loop->run_in_thread("chaos-probe");
  }).join();
  if (!reached.ok()) return Status(Code::bad_request, reached.message());
  return loop;
}

Result<int> fetch_status(http::Client& client, const Probe& probe, const std::stop_token& stop) {
  http::ClientRequest request;
  request.target = probe.path;
  request.timeout = probe.timeout;
  // A connection that stays open would hide that new ones fail.
  request.headers.add("connection", "close");
  request.headers.add("user-agent", "shoal-chaos");
  if (probe.host.find(':') == std::string::npos)
    request.headers.add("host",
                        probe.port ? fmt::format("{}:{}", probe.host, probe.port) : probe.host);

  const auto status = std::make_shared<std::promise<Result<int>>>();
  auto ended = status->get_future();
  const auto call = client.send(request, [status](Result<http::Response> response) {
    status->set_value(response.ok() ? Result<int>(response->status) : response.status());
  });
  const std::stop_callback on_stop(stop, [&] { call->cancel(); });
  return ended.get();
}

// Returns whether the probe must use these addresses of its Ingress, and not resolve its host. No
// DNS server knows the host of a local cluster, or perhaps that of a derived probe.
bool needs_ingress_addresses(const Probe& probe, const std::vector<std::string>& addresses) {
  if (addresses.empty()) return false;
  if (probe.derived) return true;
  const bool host_is_address = std::ranges::count(addresses, probe.host) > 0;
  return !host_is_address && local::is_namespace_address(parse_ipv4(addresses.front()).value_or(0));
}

// Makes the attempts of a URL. Like a load balancer, it moves to the next address after a failure.
struct UrlAttempts {
  Probe probe;
  std::vector<std::shared_ptr<http::Client>> clients;  // one for each address; not empty
  size_t failures = 0;
  // The path of a derived probe is a guess, so the application may always refuse it with this
  // status: its last one below 400, or else its first 4xx. It stays 0 for other probes.
  int usual_status = 0;

  AttemptResult operator()(const std::stop_token& stop) {
    const Result<int> answer = fetch_status(*clients[failures % clients.size()], probe, stop);
    const AttemptResult result =
        answer.ok() ? judge_status(*answer) : AttemptResult{answer.status().message()};
    if (!result.error.empty()) ++failures;
    return result;
  }

  AttemptResult judge_status(int status) {
    const bool may_be_usual = status < 400 || (status < 500 && usual_status == 0);
    if (probe.derived && may_be_usual) usual_status = status;
    return {status == usual_status ? "" : status_failure(status), status};
  }
};

}  // namespace

Attempt command_attempt(const Probe& probe) {
  return [probe](const std::stop_token& stop) { return AttemptResult{run_command(probe, stop)}; };
}

Result<Attempt> url_attempt(const ReadApi& read, const Probe& probe) {
  auto addresses = ingress_addresses(read, probe.host);
  if (addresses.empty() && probe.derived)
    return Attempt([](const auto&) { return AttemptResult{"found no address of its Ingress"}; });
  if (!needs_ingress_addresses(probe, addresses)) addresses = {probe.host};

  http::ClientOptions options;
  options.port = port_or_default(probe);
  options.tls = probe.tls;
  options.server_name = probe.host;
  options.connect_timeout = probe.timeout;
  if (probe.tls) options.ca_pem = trusted_authorities(read);

  UrlAttempts attempts{probe};
  for (const std::string& address : addresses) {
    options.host = address;
    SHOAL_ASSIGN(options.loop, loop_that_reaches(address));
    attempts.clients.push_back(std::make_shared<http::Client>(options));
  }
  return Attempt(std::move(attempts));
}

Attempt api_attempt(Connections& connections, std::string target, Duration timeout) {
  // After a node has failed to answer, the next attempt uses another one.
  return [&connections, target, timeout, route = size_t{0}](const std::stop_token& stop) mutable {
    const auto& routes = connections.routes();
    const Reply reply = connections.send(routes[route % routes.size()],
                                         {.target = target, .timeout = timeout, .stop = stop});
    if (reply.status == 0 || reply.status >= 500) ++route;
    return AttemptResult{reply.status == 0 ? reply.body : status_failure(reply.status),
                         proxied_status(reply)};
  };
}

int proxied_status(const Reply& reply) {
  const bool of_api = json::text_at(json::parse_or_null(reply.body), "kind") == "Status";
  return of_api && reply.status >= 500 ? 0 : reply.status;
}

}  // namespace shoal::chaos
