#include "node/network/health_ports.hpp"

#include <atomic>

#include "actors/net/http/server.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::network {
namespace {

struct HealthResponder final : http::Responder {
  void handle(http::Request&&, std::shared_ptr<http::Exchange> exchange) override {
    const auto count = std::to_string(endpoints.load());
    exchange->respond(
        {count == "0" ? 503 : 200,
         {{"content-type", "application/json"}, {"x-load-balancing-endpoint-weight", count}},
         Bytes::copy(R"({"localEndpoints":)" + count + "}\n")});
  }
  std::atomic<size_t> endpoints = 0;
};

}  // namespace

struct HealthPorts::Port {
  std::shared_ptr<HealthResponder> responder = std::make_shared<HealthResponder>();
  std::unique_ptr<http::Server> server;
  bool logged = false;
};

void HealthPorts::update(const std::map<std::string, HealthCheck>& by_service) {
  auto before = std::exchange(ports_, {});
  size_t open = 0;
  for (const auto& [number, port] : before) open += port->server != nullptr;
  for (const auto& [service, check] : by_service) {
    auto& port =
        *(ports_[check.port] = before[check.port] ? before[check.port] : std::make_shared<Port>());
    port.responder->endpoints = check.local_endpoints;
    if (port.server) continue;
    const http::ServerOptions options{.address = print_ipv4(node_ip_),
                                      .port = check.port,
                                      .plain = true,
                                      .limits = {.body_bytes_max = 1024,
                                                 .connections_max = 32,
                                                 .idle_timeout = std::chrono::seconds(10)}};
    auto server = open++ < health_ports_max ? http::Server::start(options, port.responder)
                                            : Status(Code::too_many_requests,
                                                     "too many Services have a health check port");
    if (server.ok())
      port.server = std::move(*server);
    else if (!port.logged) {
      port.logged = true;
      log_error("health_port_failed", {{"service", service}, {"error", server.status().message()}});
    }
  }
}

}  // namespace shoal::network
