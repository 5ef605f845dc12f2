// `shoal ui` serves the pages of tools/operations/ui on loopback until it is interrupted.

#include <fmt/format.h>
#include <semaphore.h>
#include <unistd.h>

#include <csignal>
#include <future>

#include "actors/net/http/server.hpp"
#include "actors/net/tls/token.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/ui/ui_chaos.hpp"
#include "tools/cli/ui/ui_routes.hpp"
#include "tools/operations/ui/browser.hpp"

namespace shoal::cli {
namespace {

constexpr size_t ui_token_letters = 32;  // 165 bits

// The first signal ends the wait. The same signal again ends the process.
class EndSignals {
 public:
  EndSignals() {
    sem_init(&received_, 0, 0);
    struct sigaction action = {};
    action.sa_handler = [](int) { sem_post(&received_); };
    action.sa_flags = SA_RESETHAND | SA_RESTART;
    for (const int number : {SIGINT, SIGTERM, SIGHUP}) sigaction(number, &action, nullptr);
  }

  void wait() {
    while (sem_wait(&received_) != 0) continue;
  }

 private:
  static inline sem_t received_;
};

struct RunningUi {
  std::shared_ptr<UiCluster> cluster;
  std::shared_ptr<UiChaos> chaos;
  std::unique_ptr<http::Server> server;
};

Result<http::ServerOptions> listen_on_loopback(const Arguments& arguments) {
  SHOAL_ASSIGN(const int port, arguments.number("port"));
  if (port < 0 || port > 65535) return Status(Code::bad_request, "--port must be 0 to 65535");
  http::ServerOptions options;
  options.plain = true;
  options.port = static_cast<uint16_t>(port);
  options.limits.connections_max = 256;
  options.limits.body_bytes_max = 1024;  // no route reads a body
  SHOAL_TRY(http::open_port(options));
  return options;
}

Result<RunningUi> start_ui(const Arguments& arguments, const http::ServerOptions& options,
                           const std::string& token) {
  SHOAL_ASSIGN(auto access, ClusterAccess::find(arguments));
  SHOAL_ASSIGN(const auto call, access.api());
  RunningUi running;
  SHOAL_ASSIGN(running.cluster, UiCluster::open(call));
  chaos::RunRequest defaults;
  defaults.kubeconfig = call.text;
  defaults.context = call.context;
  if (const auto& record = access.local_record()) defaults.local_cluster = record->plan.name;
  running.chaos = std::make_shared<UiChaos>(std::move(defaults), arguments.get("out"));
  auto routes = cluster_routes(running.cluster);
  for (auto& route : chaos_routes(running.chaos)) routes.push_back(std::move(route));
  const auto site = std::make_shared<ui::Site>(token, std::move(routes));
  SHOAL_ASSIGN(running.server, http::Server::start(options, site));
  return running;
}

Status run_ui(const Arguments& arguments) {
  if (!arguments.words().empty())
    return {Code::bad_request, "unexpected argument '" + arguments.words()[0] + "'"};
  if (const std::string out = arguments.get("out");
      out.empty() || access((out + "/.").c_str(), F_OK) != 0)
    return {Code::bad_request, "--out must name a folder that exists, not '" + out + "'"};
  SHOAL_ASSIGN(const auto options, listen_on_loopback(arguments));
  const std::string token = tls::random_token(ui_token_letters);
  // Reaching a local cluster may move a thread into a network namespace. The port and the browser
  // must stay outside of it.
  auto starting =
      std::async(std::launch::async, [&] { return start_ui(arguments, options, token); });
  SHOAL_ASSIGN(const auto running, starting.get());
  EndSignals signals;
  const auto link = fmt::format("http://127.0.0.1:{}/#token={}", options.port, token);
  say("the link below acts with your permissions, so keep it private; Ctrl-C ends the server");
  const json::Members result{{"url", link}};
  print((arguments.json() ? json::print(result) : link) + "\n");
  std::fflush(stdout);
  ui::BrowserLauncher browser;
  if (!arguments.has("no-open") && !browser.open(link).ok())
    say("cannot start a browser; open the link yourself, or set BROWSER");
  signals.wait();
  running.cluster->cancel_requests();
  running.server->stop({});
  running.chaos->finish();
  return {};
}

}  // namespace

Command ui_command() {
  return {"ui",
          "[--port N] [--no-open] [--out DIR]",
          ui_program.summary,
          "The command serves four pages on 127.0.0.1 and opens them. It uses your permissions,\n"
          "asks another node when one fails, and keeps working without a quorum.\n"
          "  Cluster  nodes, roles and links, and how many more failures the cluster survives\n"
          "  Actors   the supervision tree; kill an actor and see how long it takes to recover\n"
          "  Object   owners and dependents, why it is not ready, and what caused what\n"
          "  Chaos    start a run and watch its report grow\n\n"
          "  shoal ui\n"
          "  ssh -L 8400:127.0.0.1:8400 node1 sudo shoal ui --port 8400 --no-open\n",
          with_cluster_options(
              {{"port", "N", "listen on this port; 0 chooses a free one", "0"},
               {"no-open", "", "only print the link"},
               {"out", "DIR", "each chaos run saves its report in a new folder in DIR", "."}}),
          run_ui};
}

}  // namespace shoal::cli
