#include "node/network/network.hpp"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "actors/cluster/rules/member.hpp"
#include "node/network/dns/server/server.hpp"
#include "node/network/health_ports.hpp"
#include "node/network/kernel/kernel.hpp"
#include "node/network/rules/policy_rules.hpp"
#include "node/network/rules/service_rules.hpp"
#include "schema/kinds/networking.hpp"

namespace shoal::network {
namespace {

constexpr std::string_view service_ranges_prefix = "networking.k8s.io/servicecidrs/";

// The ranges of pods come from the records of members, which the API cannot change, and not from
// Node objects.
struct CurrentRanges : ClusterRanges {
  static constexpr std::string_view sources[] = {cluster::members_prefix, service_ranges_prefix};

  static CurrentRanges derive(const objects::View& view) {
    CurrentRanges ranges;
    for (const auto& [name, member] : cluster::members_of(view.snapshot()))
      if (const auto ip = parse_ipv4(member.host))
        ranges.nodes.push_back({*ip, parse_ipv4_range(member.pod_cidr)});
    for (const auto& object : view.list<networking::ServiceCIDR>(""))
      for (const auto& text : object->spec.cidrs)
        if (const auto range = parse_ipv4_range(text); range && !ranges.is_in_use(*range))
          ranges.services.push_back(*range);
    return ranges;
  }

  // A wrong ServiceCIDR must not make nodes or pods unreachable.
  bool is_in_use(const Ipv4Range& range) const {
    return std::ranges::any_of(nodes, [&](const Node& node) {
      return contains(range, node.ip) ||
             (node.pods && (contains(range, node.pods->base) || contains(*node.pods, range.base)));
    });
  }
};

class RouteSync final : public node::Sync {
 public:
  explicit RouteSync(uint32_t node_ip) : node_ip_(node_ip) {}

  Status run(const objects::View& view, bool) override {
    const auto ranges = view.derived<CurrentRanges>();
    std::vector<Route> routes;
    for (const auto& node : ranges->nodes)
      if (node.pods && node.ip != node_ip_) routes.push_back({*node.pods, node.ip});
    // Without a route, programs of the node get an error before nftables sees their packets.
    for (const auto& range : ranges->services) routes.push_back({range});
    SHOAL_TRY(enable_forwarding());
    return set_routes(routes, node_ip_);
  }

 private:
  const uint32_t node_ip_;
};

class ServiceSync final : public node::Sync {
 public:
  explicit ServiceSync(const NetworkSetup& setup)
      : window_(*setup.window), rules_(setup.node), health_ports_(setup.node.ip) {}

  Status run(const objects::View& view, bool verify) override {
    if (auto ranges = view.derived<CurrentRanges>(); std::exchange(ranges_, ranges) != ranges)
      rules_.set_ranges(*ranges);
    rules_.update(view, window_);
    SHOAL_TRY(apply_table(rules_.table(), verify));
    health_ports_.update(rules_.health_checks());
    auto& changed = rules_.changed_udp();
    if (changed.empty()) return {};
    SHOAL_TRY(delete_udp_flows([&](Address frontend, Address endpoint) {
      const auto found = changed.find(frontend);
      return found != changed.end() && !std::ranges::binary_search(found->second, endpoint);
    }));
    changed.clear();
    return {};
  }

 private:
  const store::WatchWindow& window_;
  ServiceRules rules_;
  HealthPorts health_ports_;
  std::shared_ptr<const CurrentRanges> ranges_;
};

class PolicySync final : public node::Sync {
 public:
  static constexpr std::string_view sources[] = {policies_prefix, "/pods/", "/namespaces/"};

  explicit PolicySync(LocalNode node) : node_(std::move(node)) {}

  Status run(const objects::View& view, bool verify) override {
    Revision last;
    for (const auto prefix : sources)
      last = std::max(last, view.snapshot().last_change(store::Resources::place_of(prefix)));
    if (std::exchange(last_change_, last) != last)
      table_.put("policies", policy_items(view, node_));
    return apply_table(table_, verify);
  }

 private:
  const LocalNode node_;
  Table table_{"shoal-policies"};
  std::optional<Revision> last_change_;
};

class DnsSync final : public node::Sync {
 public:
  explicit DnsSync(NetworkSetup setup) : setup_(std::move(setup)) {}

  Status run(const objects::View& view, bool verify) override {
    if (!server_) server_ = dns::make_server(setup_.node.dns_ip);
    for (const auto& id : index_.update(view, *setup_.window)) server_->put(id, index_.find(id));
    if (verify) {
      std::ostringstream text;
      text << std::ifstream(setup_.resolv_conf).rdbuf();
      server_->set_upstreams(dns::name_servers_in(text.str()));
      SHOAL_TRY(add_loopback_address(setup_.node.dns_ip));
    }
    // A replica without this Service is still empty. Clients would cache that names do not exist.
    return index_.find("default/kubernetes") ? server_->listen() : Status();
  }

 private:
  const NetworkSetup setup_;
  ServiceIndex index_;
  std::unique_ptr<dns::Server> server_;
};

}  // namespace

std::vector<node::SyncSpec> network_syncs(const NetworkSetup& setup) {
  return {
      {"routes",
       {cluster::members_prefix, service_ranges_prefix},
       [=] { return std::make_unique<RouteSync>(setup.node.ip); }},
      {"services",
       {services_prefix, slices_prefix, cluster::members_prefix, service_ranges_prefix},
       [=] { return std::make_unique<ServiceSync>(setup); }},
      {"policies",
       {std::begin(PolicySync::sources), std::end(PolicySync::sources)},
       [=] { return std::make_unique<PolicySync>(setup.node); }},
      // DNS ends with the process, so it cannot wait for a leader.
      {.name = "dns",
       .sources = {services_prefix, slices_prefix},
       .make = [=] { return std::make_unique<DnsSync>(setup); },
       .wait_for_leader = false},
  };
}

}  // namespace shoal::network
