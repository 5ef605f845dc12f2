#pragma once
// Router forwards the requests of Ingresses and Gateways to endpoints, in turn. Thread safe.

#include <atomic>
#include <mutex>
#include <set>

#include "actors/net/client/proxy.hpp"
#include "actors/net/http/tls_channel.hpp"
#include "actors/routing/table.hpp"
#include "node/network/rules/addresses.hpp"
#include "schema/base/random.hpp"

namespace shoal::network {

class Router {
 public:
  struct Port {
    std::string name;
    int32_t number = 0;
    std::vector<Address> endpoints;
    size_t turn = 0;
  };
  using Certificate = std::shared_ptr<const http::TlsContext>;  // null: there is none
  using Certificates = std::map<std::string, Certificate>;      // by host name or wildcard
  using Issue = std::function<Certificate(const std::string& host)>;

  // Plain requests for hosts with TLS are redirected to `https_port`, unless it is 0.
  // `issue` provides the certificates of hosts without a Secret.
  Router(uint16_t https_port, Issue issue) : https_port_(https_port), issue_(std::move(issue)) {}

  struct Config {
    std::shared_ptr<const routing::Table> table;
    Certificates certificates;    // for each host of the table that has a Secret
    std::string acme_thumbprint;  // empty: the cluster has no ACME account
  };
  // Call this before the first request.
  void configure(Config config) { config_ = std::make_shared<const Config>(std::move(config)); }
  void set_service(const std::string& id, std::vector<Port> ports);
  // Sets the addresses of the endpoints on dead nodes, which are tried last. Ends the requests to
  // those that are new in the set, unless their machine still answers.
  void set_dead(std::set<uint32_t> ips);

  Certificate certificate_for(const std::string& host) const;
  // Does not block.
  void handle(const http::Request& request, routing::ListenerPort port,
              std::shared_ptr<http::Exchange> client);

 private:
  struct Attempt {
    uint32_t ip = 0;  // of the endpoint
    std::weak_ptr<http::Forwarding> request;
  };

  void carry_out(const routing::Rule& rule, http::ClientRequest request,
                 std::shared_ptr<http::Exchange> client);
  std::optional<std::vector<Address>> choose_endpoints(const routing::Backend& backend);
  void forward(const std::string& namespace_, http::ClientRequest request,
               std::vector<Address> endpoints, std::shared_ptr<http::Exchange> client);
  void track(const Attempt& attempt);
  void avoid(Address endpoint);

  const uint16_t https_port_;
  const Issue issue_;
  // The size of the bodies of unfinished requests. A request may outlive the router.
  const std::shared_ptr<std::atomic<size_t>> body_bytes_ = std::make_shared<std::atomic<size_t>>();
  std::atomic<std::shared_ptr<const Config>> config_;
  std::atomic<uint64_t> requests_ = 0;
  std::mutex mutex_;  // protects the four containers
  std::set<uint32_t> dead_;
  std::vector<Attempt> attempts_;
  std::map<Address, MonoTime> avoided_until_;
  std::map<std::string, std::vector<Port>> services_;
  http::Proxy proxy_;
};

}  // namespace shoal::network
