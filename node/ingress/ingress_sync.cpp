#include "node/ingress/ingress_sync.hpp"

#include <sys/socket.h>

#include "actors/cluster/rules/dead_node.hpp"
#include "actors/net/http/server.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "node/ingress/acme/certificates.hpp"
#include "node/ingress/acme/order.hpp"
#include "node/ingress/ingress_authority.hpp"
#include "node/ingress/router.hpp"
#include "node/network/rules/frontends.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/outline.hpp"

namespace shoal::network {
namespace {

constexpr std::string_view nodes_prefix = "/nodes/";
constexpr Duration reissue_after = std::chrono::hours(1);
constexpr size_t issued_certificates_max = 1024;  // each takes about 20 KiB
// Bodies are collected in memory before they are forwarded.
constexpr http::ServerLimits ingress_limits{.header_bytes_max = 32 * 1024,
                                            .body_bytes_max = 1 << 20,
                                            .connections_max = 1024,
                                            .streams_max = 100,
                                            .stream_buffer_bytes = 128 * 1024,
                                            .connection_body_bytes_max = 2 << 20,
                                            .idle_timeout = std::chrono::seconds(60)};

std::string acme_thumbprint(const objects::View& view) {
  const auto key = acme::read_account_key(view);
  const auto thumbprint = key.ok() ? acme::thumbprint(*key) : key.status();
  return thumbprint.ok() ? *thumbprint : "";
}

Router::Certificate value_or_log(const std::string& host,
                                 const Result<Router::Certificate>& loaded) {
  if (loaded.ok()) return *loaded;
  log_error("ingress_certificate_failed", {{"host", host}, {"error", loaded.status().message()}});
  return nullptr;
}

Result<Router::Certificate> context_of(const core::Secret& secret) {
  const auto *certificate = secret.data.get("tls.crt"), *key = secret.data.get("tls.key");
  if (!certificate || !key) return Status(Code::invalid, "the Secret needs tls.crt and tls.key");
  return http::TlsContext::server({.certificate_pem = *certificate, .key_pem = *key}, "");
}

// The certificates of hosts without a Secret. Each is issued when a client first asks for it,
// because one Ingress can name more hosts than a node has time and memory for. Thread safe.
class IssuedCertificates {
 public:
  explicit IssuedCertificates(const IngressSetup& setup) : setup_(setup) {}

  void use(const tls::KeyPair& authority) {
    std::lock_guard lock(mutex_);
    if (authority.certificate_pem == authority_.certificate_pem &&
        authority.key_pem == authority_.key_pem)
      return;
    authority_ = authority;
    by_host_.clear();
  }

  Router::Certificate of(const std::string& host) {
    if (!routing::may_issue_certificate(host)) return nullptr;
    std::lock_guard lock(mutex_);
    const auto now = true_clock_of(*setup_.clock).wall();
    if (by_host_.size() > issued_certificates_max ||
        std::chrono::abs(now - emptied_) > reissue_after) {
      by_host_.clear();
      emptied_ = now;
    }
    auto& context = by_host_[host];
    if (!context) context = value_or_log(host, issue(host));
    return context;
  }

 private:
  Result<Router::Certificate> issue(const std::string& host) const {
    const auto signer = tls::Authority::from_pem(authority_.certificate_pem, authority_.key_pem);
    if (!signer.ok())
      return Status(Code::invalid,
                    "the Secret kube-system/shoal-ingress-ca has no usable "
                    "authority; delete it to get a new one");
    SHOAL_ASSIGN(const auto issued, signer->issue_server("shoal ingress", {.dns = {host}},
                                                         true_clock_of(*setup_.clock).wall()));
    return http::TlsContext::server(issued, "");
  }

  const IngressSetup& setup_;
  std::mutex mutex_;
  tls::KeyPair authority_;
  std::map<std::string, Router::Certificate> by_host_;
  WallTime emptied_{};
};

class RouterResponder final : public http::Responder {
 public:
  RouterResponder(Router& router, routing::ListenerPort port) : router_(router), port_(port) {}
  void handle(http::Request&& request, std::shared_ptr<http::Exchange> exchange) override {
    router_.handle(request, port_, std::move(exchange));
  }

 private:
  Router& router_;
  const routing::ListenerPort port_;
};

uint16_t https_port(const IngressSetup& setup) {
  const auto found = setup.addresses.find({.secure = true});
  return found == setup.addresses.end() ? 0 : found->second.port;
}

class IngressSync final : public node::Sync {
 public:
  explicit IngressSync(IngressSetup setup)
      : setup_(std::move(setup)),
        router_(https_port(setup_), std::bind_front(&IssuedCertificates::of, &issued_)) {}

  Status run(const objects::View& view, bool) override {
    read_dead_nodes(view);
    router_.set_dead(dead_endpoints());  // first, because the update may remove them from the index
    for (const auto& id : index_.update(view, *setup_.window)) {
      const WorkMark mark = index_.mark(id);
      router_.set_service(id, ports_of(id));
    }
    const auto routes = routing::Table::of(view);
    const auto last_change = [&](std::string_view prefix) {
      return view.snapshot().last_change(store::Resources::place_of(prefix));
    };
    const auto now = std::pair(
        routes, std::max(last_change("/secrets/"), last_change(objects::quarantines_prefix)));
    if (std::exchange(installed_, now) != now)
      router_.configure({routes, certificates(view, routes->hosts()), acme_thumbprint(view)});
    if (index_.is_of_empty_replica()) return {};  // every request would get status 404
    Status status = keep_authority(view);
    for (const auto& [port, address] : setup_.addresses)
      if (Status listening = listen(port, address); !listening.ok()) status = listening;
    return status;
  }

 private:
  struct Loaded {
    Revision revision;
    Router::Certificate context;
  };

  // If several nodes create the Secret at once, only one of them succeeds.
  Status keep_authority(const objects::View& view) {
    if (const auto authority = read_ingress_authority(view)) {
      issued_.use(*authority);
      return {};
    }
    SHOAL_ASSIGN(const auto plan,
                 plan_ingress_authority(view, true_clock_of(*setup_.clock).wall()));
    return writer_.write(view, plan);
  }

  // This node reaches its own pods, even if the cluster has declared it dead.
  void read_dead_nodes(const objects::View& view) {
    const Revision changed = view.snapshot().last_change(store::Resources::place_of(nodes_prefix));
    if (std::exchange(nodes_read_, changed) == changed) return;
    dead_nodes_.clear();
    objects::each_node_outline(view, [&](const core::Node& node) {
      if (cluster::is_declared_dead(node) && node.metadata.name != setup_.node.name)
        dead_nodes_.insert(node.metadata.name);
      return true;
    });
  }

  std::set<uint32_t> dead_endpoints() const {
    std::set<uint32_t> ips;
    if (dead_nodes_.empty()) return ips;
    for (const auto& [id, entry] : index_.entries())
      for (const auto& [key, slice] : entry.slices)
        for (const auto& endpoint : slice.endpoints)
          if (dead_nodes_.contains(endpoint.node)) ips.insert(endpoint.ip);
    return ips;
  }

  std::vector<Router::Port> ports_of(const std::string& id) const {
    std::vector<Router::Port> ports;
    if (const auto* entry = index_.find(id))
      for (const auto& port : entry->service->spec.ports)
        if (port.protocol == "TCP")
          ports.push_back({port.name, port.port, backends_of(*entry, port, setup_.node)});
    return ports;
  }

  Router::Certificates certificates(const objects::View& view, const routing::Hosts& hosts) {
    Router::Certificates out;
    auto before = std::exchange(loaded_, {});
    const objects::Quarantine quarantine(view, "ingress");
    for (const auto& [name, host] : hosts.all) {
      if (!host.tls) continue;
      const auto secret = view.get<core::Secret>(host.tls->secret_namespace, host.tls->secret);
      if (!secret) continue;
      const auto id = host.tls->secret_namespace + "/" + host.tls->secret;
      if (quarantine.skips("/secrets/" + id)) continue;
      const WorkMark mark = quarantine.mark("/secrets/" + id);
      loaded_.insert(before.extract(id));
      auto& loaded = loaded_[id];
      if (std::exchange(loaded.revision, secret.revision) != secret.revision)
        // A broken update of a Secret does not replace a certificate that works.
        if (auto context = value_or_log(name, context_of(*secret))) loaded.context = context;
      out[name] = loaded.context;
    }
    return out;
  }

  Status listen(routing::ListenerPort port, Address at) {
    auto& server = servers_[port];
    if (server) return {};
    http::ServerOptions options{.plain = !port.secure, .limits = ingress_limits};
    SHOAL_ASSIGN(options.listener, setup_.sockets->open(at, SOCK_STREAM));
    if (port.secure)
      options.tls = http::TlsContext::by_server_name(
          [this](const std::string& host) { return router_.certificate_for(to_lower(host)); });
    SHOAL_ASSIGN(server,
                 http::Server::start(options, std::make_shared<RouterResponder>(router_, port)));
    return {};
  }

  const IngressSetup setup_;
  node::Writer writer_{"ingress", setup_.writer};
  ServiceIndex index_{"ingress"};
  std::set<std::string> dead_nodes_;
  std::optional<Revision> nodes_read_;
  // The router's inputs: the routes, and the last change of any Secret or quarantine.
  std::pair<std::shared_ptr<const routing::Table>, Revision> installed_;
  std::map<std::string, Loaded> loaded_;  // by the namespace and name of the Secret
  IssuedCertificates issued_{setup_};
  Router router_;
  std::map<routing::ListenerPort, std::unique_ptr<http::Server>> servers_;
};

}  // namespace

node::SyncSpec ingress_sync(IngressSetup setup) {
  std::vector<std::string_view> sources{services_prefix, slices_prefix, nodes_prefix, "/secrets/"};
  for (const auto prefix : routing::Table::sources) sources.push_back(prefix);
  return {.name = "ingress",
          .sources = sources,
          .make = [setup] { return std::make_unique<IngressSync>(setup); },
          .leader_wait_max = 2s};
}

}  // namespace shoal::network
