#include "node/api/api_listeners.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include "actors/net/http/tls_channel.hpp"
#include "actors/runtime/services/thread_counts.hpp"
#include "node/identity/credentials.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::api {
namespace {

constexpr shoal::Duration open_requests_grace = std::chrono::seconds(1);
// The clients of the kubelet API send no bodies.
constexpr http::ServerLimits kubelet_limits{
    .body_bytes_max = 64 * 1024, .streams_max = 25, .server_body_bytes_max = 16 << 20};

bool is_taken(const options::Endpoint& endpoint) {
  const auto ip = parse_ipv4(endpoint.host);
  const Fd probe(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!ip || !probe) return false;
  const int on = 1;
  setsockopt(probe.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  const sockaddr_in address{AF_INET, htons(endpoint.port), {htonl(*ip)}};
  return bind(probe.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 &&
         errno == EADDRINUSE;
}

}  // namespace

Status ApiListeners::install(const tls::KeyPair& certificate,
                             identity::RenewableCertificate::Source source,
                             const std::string& client_ca_pem) {
  if (source == identity::RenewableCertificate::Source::authority)
    SHOAL_TRY(serve_kubelet_api(certificate, client_ca_pem));
  http::ServerOptions serve{.clock = &clock_};
  if (!options_.tls_cert_file.empty()) {
    auto& context =
        source == identity::RenewableCertificate::Source::file ? file_tls_ : issued_tls_;
    SHOAL_ASSIGN(auto renewed, http::TlsContext::server(certificate, client_ca_pem, &clock_));
    context.publish(std::move(renewed));
    if (api_server_ || !*file_tls_.get()) return {};
    serve.tls = http::TlsContext::by_server_name([this](std::string_view name) {
      return *(name == identity::internal_server_name ? issued_tls_ : file_tls_).get();
    });
  }
  if (api_server_) return api_server_->set_certificate(certificate, client_ca_pem);
  serve.address = options_.listen_api.host == "0.0.0.0" ? "::" : options_.listen_api.host;
  serve.port = options_.listen_api.port;
  serve.certificate = certificate;
  serve.client_ca_pem = client_ca_pem;
  serve.io_threads = ThreadCounts::of_this_machine().api_loops;
  SHOAL_ASSIGN(api_server_, http::Listener::open(serve, api_));
  supervisor_.start_child_unbounded(api_server_->actor("listener"));
  return {};
}

Status ApiListeners::serve_kubelet_api(const tls::KeyPair& certificate,
                                       const std::string& client_ca_pem) {
  if (options_.listen_kubelet.port == 0) return {};
  if (kubelet_server_) return kubelet_server_->set_certificate(certificate, client_ca_pem);
  auto server = http::Listener::open({.address = options_.listen_kubelet.host,
                                      .port = options_.listen_kubelet.port,
                                      .certificate = certificate,
                                      .client_ca_pem = client_ca_pem,
                                      .limits = kubelet_limits,
                                      .clock = &clock_},
                                     kubelet_);
  if (!server.ok())
    return {server.status().code(), server.status().message() + "; see --listen-kubelet"};
  kubelet_server_ = std::move(*server);
  supervisor_.start_child_unbounded(kubelet_server_->actor("kubelet-listener"));
  return {};
}

void ApiListeners::stop() {
  if (kubelet_server_) kubelet_server_->stop(shoal::Duration::zero());
  if (api_server_) api_server_->stop(open_requests_grace);
}

void give_up_taken_kubelet_port(options::Options& options) {
  options::Endpoint& endpoint = options.listen_kubelet;
  if (endpoint.port == 0 || !is_taken(endpoint)) return;
  log_warning(
      "kubelet_port_taken",
      {{"port", endpoint.port}, {"remedy", "free it or set --listen-kubelet, and restart shoald"}});
  endpoint.port = 0;
}

}  // namespace shoal::api
