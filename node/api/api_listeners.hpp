#pragma once
// ApiListeners owns the ports of the API and of the kubelet API. Each port opens when it gets its
// first certificate, and its actor then starts below `supervisor`.

#include <memory>

#include "actors/net/http/listener.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "node/identity/node_certificates.hpp"
#include "node/options/options.hpp"
#include "schema/base/published.hpp"

namespace shoal::api {

class ApiListeners final : public identity::TlsServers {
 public:
  // `options` and `clock` must outlive this object. Client certificates are checked by that clock.
  ApiListeners(const options::Options& options, const Clock& clock,
               std::shared_ptr<http::Responder> api, std::shared_ptr<http::Responder> kubelet,
               SupervisorRef supervisor)
      : options_(options),
        clock_(clock),
        api_(std::move(api)),
        kubelet_(std::move(kubelet)),
        supervisor_(std::move(supervisor)) {}
  ~ApiListeners() override { stop(); }

  Status install(const tls::KeyPair& certificate, identity::RenewableCertificate::Source source,
                 const std::string& client_ca_pem) override;
  uint16_t api_port() const override { return api_server_->port(); }
  void disconnect_clients(shoal::Duration grace) override {
    api_server_->disconnect_clients(grace);
  }
  // Closes the ports, and gives open requests to the API a moment to finish.
  void stop();

 private:
  Status serve_kubelet_api(const tls::KeyPair& certificate, const std::string& client_ca_pem);

  const options::Options& options_;
  const Clock& clock_;
  const std::shared_ptr<http::Responder> api_, kubelet_;
  const SupervisorRef supervisor_;
  Published<std::shared_ptr<const http::TlsContext>> issued_tls_, file_tls_;  // --tls-cert-file
  std::shared_ptr<http::Listener> api_server_;
  std::shared_ptr<http::Listener> kubelet_server_;  // may be null
};

// Sets the port of the kubelet API to 0 if it is in use. A pod may hold the port, and only a
// running node can remove that pod. The node then does not publish the port, because clients would
// send their tokens to its holder.
void give_up_taken_kubelet_port(options::Options& options);

}  // namespace shoal::api
