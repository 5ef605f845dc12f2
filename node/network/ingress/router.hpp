#pragma once
// Router forwards the requests of Ingresses to endpoints, in turn. Thread safe.

#include <atomic>
#include <mutex>

#include "actors/apiserver/http/tls_channel.hpp"
#include "actors/controllers/ingress/routes.hpp"
#include "actors/http_client/proxy.hpp"
#include "node/network/rules/addresses.hpp"

namespace shoal::network {

class Router {
 public:
  struct Port {
    std::string name;
    int32_t number = 0;
    std::vector<Address> endpoints;
    size_t turn = 0;
  };
  // By host name or wildcard. Null: the host needs TLS, but has no certificate.
  using Certificates = std::map<std::string, std::shared_ptr<const http::TlsContext>>;

  // Plain requests for hosts with TLS are redirected to `https_port`, unless it is 0.
  explicit Router(uint16_t https_port) : https_port_(https_port) {}

  void set_routes(std::shared_ptr<const controllers::IngressRoutes> routes,
                  Certificates certificates);
  void set_service(const std::string& id, std::vector<Port> ports);

  // Returns nothing if the host has no TLS.
  std::optional<Certificates::mapped_type> certificate_for(const std::string& host);
  // Does not block. Call set_routes() first.
  void handle(const http::Request& request, bool secure, std::shared_ptr<http::Exchange> client);

 private:
  std::optional<std::vector<Address>> choose_endpoints(const std::string& host,
                                                       const std::string& path);
  void forward(http::ClientRequest request, std::vector<Address> endpoints,
               std::shared_ptr<http::Exchange> client);

  const uint16_t https_port_;
  // The size of the bodies of unfinished requests. A request may outlive the router.
  const std::shared_ptr<std::atomic<size_t>> body_bytes_ = std::make_shared<std::atomic<size_t>>();
  std::mutex mutex_;
  std::shared_ptr<const controllers::IngressRoutes> routes_;
  Certificates certificates_;
  std::map<std::string, std::vector<Port>> services_;
  http::Proxy proxy_;
};

}  // namespace shoal::network
