#include "tools/sdk/cpp/runtime/run.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <set>
#include <thread>

#include "actors/controllers/sdk/call.hpp"
#include "actors/controllers/sdk/definition.hpp"
#include "schema/base/backoff.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/sdk/cpp/runtime/probes.hpp"
#include "tools/sdk/cpp/runtime/session.hpp"

namespace shoal::sdk {
namespace {

constexpr Duration backoff_min = 100ms, backoff_max = 3s;
constexpr size_t servers_max = 64, reported_max = 64;
constexpr std::string_view account_folder = "/var/run/secrets/kubernetes.io/serviceaccount/";

constexpr const char* usage = R"(This program is a controller for shoal. To use it:

  shoal controller test PROGRAM                     test it, without a cluster
  shoal controller run PROGRAM                      run it against the current cluster
  shoal controller deploy PROGRAM                   run it in pods of that cluster
  shoal controller manifests PROGRAM --image IMAGE  print the objects that run it in a pod

Its own flags are --help, and --definition, which prints its CustomResourceDefinition.
Outside of a pod, it connects with SHOAL_SERVERS, SHOAL_TOKEN_FILE and SHOAL_CA_FILE.
)";

std::string variable(const char* name, std::string otherwise = "") {
  const char* value = std::getenv(name);
  return value && *value ? value : otherwise;
}

std::vector<std::string> configured_servers() {
  std::string host = variable("KUBERNETES_SERVICE_HOST");
  if (host.find(':') != std::string::npos) host = "[" + host + "]";
  const std::string in_pod = "https://" + host + ":" + variable("KUBERNETES_SERVICE_PORT", "443");
  const std::string all = variable("SHOAL_SERVERS", host.empty() ? "" : in_pod);
  std::vector<std::string> out;
  for (const auto url : split_at(all, ','))
    if (!trim(url).empty()) out.emplace_back(trim(url));
  return out;
}

Credentials configured_credentials() {
  const std::string folder(account_folder), ca = folder + "ca.crt";
  return {variable("SHOAL_TOKEN_FILE", folder + "token"),
          variable("SHOAL_CA_FILE", access(ca.c_str(), F_OK) == 0 ? ca : ""),
          variable("SHOAL_TLS_SERVER_NAME")};
}

std::string replica_name() {
  char host[128] = "";
  gethostname(host, sizeof host - 1);
  return getpid() == 1 ? host : std::string(host) + "/" + std::to_string(getpid());
}

[[noreturn]] void exit_now(int code) {
  std::fflush(nullptr);
  _exit(code);
}

// A process with the pid 1 gets only the signals that it handles. Unlike an ignored signal, a
// handler is not passed on to the programs that an actor starts.
void handle_signals() {
  std::signal(SIGTERM, [](int) { _exit(0); });
  std::signal(SIGINT, [](int) { _exit(0); });
  std::signal(SIGPIPE, [](int) {});
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
}

[[noreturn]] void serve_inherited(const Program& program, ReconcilePool& pool, int socket) {
  Channel channel(socket);
  const SessionEnd end = Session(program, pool, channel, true).run(replica_name());
  if (!end.retry) print_line(program.controller.name + ": " + end.why);
  exit_now(end.retry ? 0 : 1);
}

// Does nothing unless SHOAL_PROBE_PORT is set. `name` is that of the controller.
void serve_probes_or_exit(const std::string& name) {
  const std::string port = variable("SHOAL_PROBE_PORT");
  if (port.empty()) return;
  const Status served = serve_probes(port);
  if (served.ok()) return;
  print_line(name + ": cannot listen on SHOAL_PROBE_PORT=" + port + ": " + served.message());
  exit_now(1);
}

// Appends the discovered servers that are new, until there are servers_max.
std::vector<std::string> with_discovered(std::vector<std::string> servers,
                                         const std::vector<std::string>& discovered) {
  for (const auto& other : discovered)
    if (servers.size() < servers_max && std::ranges::count(servers, other) == 0)
      servers.push_back(other);
  return servers;
}

void report_once(const std::string& line, std::set<std::string>& reported) {
  if (reported.size() >= reported_max) reported.clear();
  const bool is_new = reported.insert(line).second;
  if (is_new) print_line(line);
}

[[noreturn]] void serve_cluster(const Program& program, ReconcilePool& pool,
                                const std::vector<std::string>& configured) {
  const std::string& name = program.controller.name;
  serve_probes_or_exit(name);

  const Credentials credentials = configured_credentials();
  std::vector<std::string> servers = configured;
  std::set<std::string> reported;  // since the last session
  Duration backoff = backoff_min;
  for (size_t attempt = 0;; ++attempt) {
    const std::string url = servers[attempt % servers.size()];
    note_progress(false);
    const auto began = std::chrono::steady_clock::now();
    if (auto channel = Channel::open(url, name, credentials); channel.ok()) {
      const SessionEnd end =
          Session(program, pool, **channel, false).run(replica_name(), credentials.token_file);
      print_line(name + ": the session with " + url + " has ended: " + end.why);
      if (!end.retry) exit_now(1);
      reported.clear();
      if (std::chrono::steady_clock::now() - began > backoff_max) backoff = backoff_min;
      if (!end.servers.empty() && variable("SHOAL_DISCOVER_SERVERS") != "false") {
        servers = with_discovered(configured, end.servers);
        attempt = static_cast<size_t>(std::ranges::find(servers, url) - servers.begin());
      }
    } else {
      report_once(
          name + ": cannot connect to " + url + ": " + channel.status().message() + "; retrying",
          reported);
    }
    // The other servers are tried quickly. The delay grows with each round.
    const bool last = (attempt + 1) % servers.size() == 0;
    std::this_thread::sleep_for(last ? backoff : backoff_min);
    if (last) backoff = next_backoff(backoff_min, backoff_max, backoff);
  }
}

int answer_flag(std::string_view flag, const Program& program) {
  if (flag == "--help" || flag == "-h") {
    std::fputs(usage, stdout);
    return 0;
  }
  if (flag != "--definition") {
    std::fputs(usage, stderr);
    return 2;
  }
  if (program.controller.definition.empty()) {
    std::fputs("This controller does not define its kind.\n", stderr);
    return 1;
  }
  const auto description = program.reviews.added_to(describe(program.controller));
  std::puts(json::print(complete_definition(description)).c_str());
  return 0;
}

}  // namespace

int run(int argc, char** argv, Program program) {
  if (argc > 1) return answer_flag(argc == 2 ? argv[1] : "", program);
  if (const auto why = program.reviews.mismatch(program.controller); !why.empty()) {
    print_line(program.controller.name + ": " + why);
    return 2;
  }
  const auto& types = program.controller.actor_types;
  if (std::set(types.begin(), types.end()).size() != types.size()) {
    std::fputs("Two actors in sdk::Runs<...> have the same `type`.\n", stderr);
    return 2;
  }
  const std::string inherited = variable("SHOAL_CONTROLLER_FD");
  const auto servers = configured_servers();
  if (inherited.empty() && servers.empty()) {
    std::fputs(usage, stderr);
    return 2;
  }
  handle_signals();
  const auto pool = std::make_shared<ReconcilePool>(program.controller);
  if (inherited.empty()) serve_cluster(program, *pool, servers);
  int socket = -1;
  std::from_chars(inherited.data(), inherited.data() + inherited.size(), socket);
  if (fcntl(socket, F_SETFD, FD_CLOEXEC) != 0) {
    std::fputs("SHOAL_CONTROLLER_FD is not an open file descriptor.\n", stderr);
    return 2;
  }
  serve_inherited(program, *pool, socket);
}

}  // namespace shoal::sdk
