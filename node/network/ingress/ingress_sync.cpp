#include "node/network/ingress/ingress_sync.hpp"

#include <algorithm>

#include "actors/api/writes/api_settings/api_settings.hpp"
#include "actors/cluster/rules/dead_node.hpp"
#include "actors/controllers/load_balancer/load_balancer.hpp"
#include "actors/routing/node_label.hpp"
#include "actors/routing/serving_nodes.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "node/network/ingress/acme/certificates.hpp"
#include "node/network/ingress/acme/order.hpp"
#include "node/network/ingress/haproxy.hpp"
#include "node/network/ingress/host_certificates.hpp"
#include "node/network/kernel/kernel.hpp"
#include "node/network/rules/frontends.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::network {
namespace {

constexpr std::string_view nodes_prefix = "/nodes/";
// Renews issued certificates, and notices an upgrade of HAProxy.
constexpr Duration refresh_every = std::chrono::minutes(1);
// Events expire, so the node repeats those about closed routes.
constexpr Duration report_again_after = std::chrono::minutes(10);
constexpr size_t reports_per_namespace_max = 16;

std::string acme_thumbprint(const objects::View& view) {
  const auto key = acme::read_account_key(view);
  const auto thumbprint = key.ok() ? acme::thumbprint(*key) : key.status();
  return thumbprint.ok() ? *thumbprint : "";
}

Revision last_change_of(const objects::View& view, std::string_view prefix) {
  return view.snapshot().last_change(store::ResourceFilter::bit_of(prefix));
}

// All serving nodes close the same routes, so only the first one that is ready reports them.
bool reports_closed_routes(const objects::View& view, const std::string& node) {
  const auto nodes = view.derived<routing::ServingNodes>();
  return nodes->names.empty() || nodes->names[0] == node;
}

controllers::About about_closed(const haproxy::ClosedObject& object) {
  return {object.kind == "Ingress" ? "networking.k8s.io/v1" : "gateway.networking.k8s.io/v1",
          object.kind, object.namespace_, object.name, object.uid};
}

objects::Report why_closed(const haproxy::ClosedObject& object) {
  return {true, "RouteClosed",
          object.is_refused
              ? "All requests get status 503, because HAProxy has refused a route or a certificate "
                "of this namespace. Undo the last change, or ask an administrator for the log "
                "event ingress_routes_closed"
              : "Some requests get status 503, because this object or one of its hosts has too "
                "many rules. Remove matches, filters or backends, or move some to another object "
                "and host"};
}

// An ordinary Service may have the nodes as its endpoints, to give the shared routes an address.
std::set<uint32_t> addresses_leading_to_proxy(const IndexedService& entry, const LocalNode& node) {
  const auto is_this_node = [&](const Endpoint& endpoint) { return endpoint.ip == node.ip; };
  const auto lists_this_node = [&](const auto& slice) {
    return std::ranges::any_of(slice.second.endpoints, is_this_node);
  };
  if (entry.service->metadata.labels.contains(routing::gateway_service_label) ||
      std::ranges::none_of(entry.slices, lists_this_node))
    return {};
  std::set<uint32_t> ips;
  for (const Frontend& frontend : frontends_of(entry, node))
    for (const auto& [port, proxy] : node.ingress)
      if (frontend.protocol == "tcp" && std::ranges::binary_search(frontend.serving, proxy))
        ips.insert(frontend.address.ip);
  return ips;
}

class IngressSync final : public node::Sync {
 public:
  IngressSync(IngressSetup setup, node::SyncWaker wake)
      : setup_(std::move(setup)), wake_(std::move(wake)) {}

  Status run(const objects::View& view, bool verify) override {
    if (!proxy_) {
      auto opened = Haproxy::open({setup_.addresses, setup_.data_dir, setup_.access_log,
                                   setup_.metrics, wake_, setup_.proxies});
      if (!opened.ok()) setup_.on_result({}, opened.status());
      SHOAL_ASSIGN(proxy_, std::move(opened));
    }
    // First, because the update may remove these endpoints from the index.
    const auto suspects = read_dead_nodes(view);
    for (const auto& id : index_.update(view, *setup_.window)) read_service(id);
    if (index_.lacks_cluster_state()) return {};  // every request would get status 404
    SHOAL_TRY(read_routes(view));
    read_shared_addresses(view);
    if (verify) proxy_->check_health();
    const Status updated = proxy_->update(view, wanted_);
    in_progress_ = updated.ok() && proxy_->waits();
    setup_.on_result(proxy_->port_errors(), updated);
    report_health();
    report_closed_routes(view);
    // The cluster knows only that shoald is silent there. The pods may still answer.
    if (const size_t count = end_connections_to_silent(suspects, proxy_->user_id()))
      log_info("ingress_connections_ended", {{"count", count}});
    if (read_ingress_authority(view)) return updated;
    // If several nodes create the Secret at once, only one of them succeeds.
    SHOAL_ASSIGN(const auto plan, plan_ingress_authority(view, now()));
    SHOAL_TRY(writer_.write(view, plan));
    return updated;
  }

  bool in_progress() const override { return in_progress_; }

 private:
  WallTime now() const { return true_clock_of(*setup_.clock).wall(); }

  void report_health() const {
    const MonoTime time = setup_.clock->mono();
    setup_.health->report(certificates_.check_expiry(now()), time);
    if (const Status health = proxy_->health(); !health.ok())
      return setup_.health->report(cluster::Area::ingress, cluster::proxy_part, health, time);
    cluster::Check check{cluster::Area::ingress, cluster::CheckState::ok, cluster::proxy_part};
    for (const auto& [port, address] : setup_.addresses)
      if (setup_.node.ip != 0 && (address.ip == 0 || address.ip == setup_.node.ip))
        check.endpoints.push_back(print_ipv4(setup_.node.ip) + ":" + std::to_string(address.port));
    setup_.health->report(std::move(check), time);
  }

  void report_closed_routes(const objects::View& view) {
    if (const MonoTime time = setup_.clock->mono(); time >= next_report_) {
      next_report_ = time + report_again_after;
      reported_.clear();
    }
    if (reported_ == proxy_->closed_objects()) return;
    const auto before = std::exchange(reported_, proxy_->closed_objects());
    if (!reports_closed_routes(view, setup_.node.name)) return;
    std::map<std::string, size_t> counts;
    for (const auto& object : reported_)
      if (!before.contains(object) && ++counts[object.namespace_] <= reports_per_namespace_max)
        writer_.report(view, about_closed(object), why_closed(object));
  }

  // Without an unreadable route, its requests could take one that has no password. So the last
  // routes stay, and their endpoints and certificates are still updated.
  Status read_routes(const objects::View& view) {
    auto table = wanted_.table;
    auto addresses = addresses_;
    const Status read = objects::read_leniently([&] {
      table = routing::Table::of(view);
      addresses = view.derived<controllers::LoadBalancerAddresses>();
    });
    if (!read.ok() && !wanted_.table) return read;
    if (!read.ok()) std::tie(table, addresses) = std::tie(wanted_.table, addresses_);
    const auto before = std::exchange(addresses_, addresses);
    if (before && before != addresses && before->by_service != addresses->by_service)
      proxy_->routes_changed();
    const Revision secrets = std::max(last_change_of(view, "/secrets/"),
                                      last_change_of(view, objects::quarantines_prefix));
    if (table == wanted_.table && secrets == secrets_read_ &&
        std::chrono::abs(now() - refreshed_) < refresh_every)
      return {};
    secrets_read_ = secrets;
    refreshed_ = now();
    wanted_.table = table;
    wanted_.certificates =
        certificates_.list(view, table->hosts(), read_ingress_authority(view), now());
    wanted_.challenges = haproxy::render_challenges(table->hosts(), acme_thumbprint(view));
    proxy_->routes_changed();
    return {};
  }

  void read_shared_addresses(const objects::View& view) {
    std::set<uint32_t> all;
    if (const auto ip = api::api_settings_of(view).address) all.insert(*ip);
    for (const auto& [id, ips] : addresses_of_proxy_) all.insert(ips.begin(), ips.end());
    if (wanted_.shared_addresses != all) {
      wanted_.shared_addresses = all;
      proxy_->routes_changed();
    }
  }

  // Returns the endpoints on nodes that were declared dead since the last call. This node reaches
  // its own pods, even if the cluster has declared it dead.
  std::set<uint32_t> read_dead_nodes(const objects::View& view) {
    std::set<uint32_t> ips;
    const Revision changed = last_change_of(view, nodes_prefix);
    if (nodes_read_ == changed) return ips;
    nodes_read_ = changed;
    const auto before = std::exchange(dead_nodes_, {});
    objects::each_node_outline(view, [&](const core::Node& node) {
      if (cluster::is_declared_dead(node) && node.metadata.name != setup_.node.name)
        dead_nodes_.insert(node.metadata.name);
      return true;
    });
    if (before == dead_nodes_) return ips;
    for (const auto& [id, entry] : index_.entries())
      for (const auto& [key, slice] : entry.slices)
        for (const auto& endpoint : slice.endpoints)
          if (dead_nodes_.contains(endpoint.node) && !before.contains(endpoint.node))
            ips.insert(endpoint.ip);
    return ips;
  }

  void read_service(const std::string& id) {
    const WorkMark mark = index_.mark(id);
    std::vector<haproxy::ServicePort> ports;
    addresses_of_proxy_.erase(id);
    if (const auto* entry = index_.find(id)) {
      if (auto ips = addresses_leading_to_proxy(*entry, setup_.node); !ips.empty())
        addresses_of_proxy_[id] = std::move(ips);
      const auto& spec = entry->service->spec;
      const bool has_rules = setup_.reaches_cluster_ips && spec.internalTrafficPolicy != "Local" &&
                             has_frontends(*entry);
      const bool is_served = !has_too_many_backends(*entry);
      for (const auto& port : spec.ports)
        if (port.protocol == "TCP")
          ports.push_back(
              {port.name, port.port, port.appProtocol == "kubernetes.io/h2c",
               has_rules ? parse_ipv4(spec.clusterIP).value() : 0,
               is_served ? backends_of(*entry, port, setup_.node) : std::vector<Address>()});
    }
    auto& known = wanted_.services[id];
    proxy_->service_changed(id, haproxy::same_for_config(known, ports));
    known = std::move(ports);
    if (known.empty()) wanted_.services.erase(id);
  }

  const IngressSetup setup_;
  const node::SyncWaker wake_;
  node::Writer writer_{"ingress", setup_.writer};
  ServiceIndex index_{"ingress"};
  std::set<std::string> dead_nodes_;
  std::optional<Revision> nodes_read_;
  Revision secrets_read_;  // the last change of any Secret or quarantine
  WallTime refreshed_{};
  std::shared_ptr<const controllers::LoadBalancerAddresses> addresses_;  // Gateways have some
  std::map<std::string, std::set<uint32_t>> addresses_of_proxy_;         // by Service
  HostCertificates certificates_;
  Haproxy::Wanted wanted_;
  std::unique_ptr<Haproxy> proxy_;
  std::set<haproxy::ClosedObject> reported_;
  MonoTime next_report_{};
  bool in_progress_ = false;
};

}  // namespace

node::SyncSpec ingress_sync(IngressSetup setup) {
  std::vector<std::string_view> sources{services_prefix, slices_prefix, nodes_prefix, "/secrets/"};
  for (const auto prefix : routing::Table::sources) sources.push_back(prefix);
  sources.push_back(controllers::LoadBalancerAddresses::sources[0]);
  sources.push_back("/configmaps/");  // for the API address
  setup.health->expect(cluster::Area::ingress, cluster::proxy_part, setup.clock->mono());
  const node::SyncWaker wake;
  return {.name = "ingress",
          .sources = sources,
          .make = [setup, wake] { return std::make_unique<IngressSync>(setup, wake); },
          .leader_wait_max = 2s,
          .wake = wake,
          .area = cluster::Area::ingress};
}

}  // namespace shoal::network
