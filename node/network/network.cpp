#include "node/network/network.hpp"

#include <algorithm>

#include "actors/api/writes/api_settings/api_settings.hpp"
#include "actors/cluster/rules/member.hpp"
#include "actors/controllers/load_balancer/load_balancer.hpp"
#include "node/agent/parts/policy_gate.hpp"
#include "node/network/current_ranges.hpp"
#include "node/network/health_ports.hpp"
#include "node/network/kernel/arp.hpp"
#include "node/network/kernel/kernel.hpp"
#include "node/network/machine_ports.hpp"
#include "node/network/rules/announcements.hpp"
#include "node/network/rules/policy_rules.hpp"
#include "node/network/rules/service_rules.hpp"
#include "node/network/sandbox_query.hpp"
#include "schema/base/files.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::network {
namespace {

// Blocks until the replica has caught up with the leader. Returns nothing if that takes too long.
std::optional<objects::View> current_view(const NetworkSetup& setup) {
  const auto promise = std::make_shared<std::promise<bool>>();
  auto caught_up = promise->get_future();
  setup.catch_up(Reply<Done>([promise](const Result<Done>& r) { promise->set_value(r.ok()); }));
  if (caught_up.wait_for(2s) != std::future_status::ready || !caught_up.get()) return std::nullopt;
  return setup.replica->view();
}

// All nodes see the problem, but only one reports it.
void report_problem(const NetworkSetup& setup, node::Writer& writer, const objects::View& view,
                    const ServiceProblem& problem) {
  if (view.snapshot().shard_host("load-balancer-0") != setup.node.name) return;
  const auto& metadata = problem.service->metadata;
  writer.report(view, {"v1", "Service", metadata.namespace_, metadata.name, metadata.uid},
                {true, problem.reason, problem.message});
}

class RouteSync final : public node::Sync {
 public:
  explicit RouteSync(const NetworkSetup& setup) : node_(setup.node), paths_(setup.paths) {}

  Status run(const objects::View& view, bool) override {
    const auto ranges = view.derived<CurrentRanges>();
    // In an encrypted cluster, the Sync `tunnel` has the routes to other nodes.
    const bool encrypted = node_.encrypt || ranges->encrypted;
    SHOAL_ASSIGN(const uint32_t tunnel, set_vxlan_device(node_, node_.vxlan && !encrypted));
    const PathMtus mtus = paths_->mtus();
    // Packets for an unused address of this node's range must not circle through its gateway.
    std::vector<Route> routes{{.destination = node_.pod_range, .unreachable = true}};
    for (const auto& node : ranges->nodes) {
      if (encrypted || !node.pods || node.ip == node_.ip) continue;
      Route& route = routes.emplace_back(Route{*node.pods, node.ip, tunnel});
      if (const auto path = mtus.find(node.ip); path != mtus.end())
        route.mtu = path->second - (path->second && tunnel ? vxlan_header_bytes : 0);
    }
    // Without a route, programs of the node get an error before nftables sees their packets.
    for (const auto& range : ranges->services) routes.push_back({range});
    SHOAL_TRY(enable_forwarding());
    return set_routes(routes, node_.ip);
  }

 private:
  const LocalNode node_;
  const std::shared_ptr<MeasuredPaths> paths_;
};

struct ExternalAddresses {
  static constexpr std::string_view sources[] = {cluster::members_prefix, "/nodes/"};
  static ExternalAddresses derive(const objects::View& view) {
    ExternalAddresses found;
    for (const auto& [name, member] : cluster::members_of(view.snapshot()))
      if (const auto node = view.get<core::Node>("", name))
        if (const auto ip = parse_ipv4(cluster::addresses_of(*node).external))
          found.ips.insert(*ip);
    return found;
  }
  std::set<uint32_t> ips;
};

class ServiceSync final : public node::Sync {
 public:
  explicit ServiceSync(const NetworkSetup& setup)
      : setup_(setup), rules_(setup.node), health_ports_(setup.node.ip) {}

  Status run(const objects::View& view, bool verify) override {
    if (auto ranges = view.derived<CurrentRanges>(); ranges_ != ranges) {
      ranges_ = ranges;
      rules_.set_ranges(*ranges);
    }
    rules_.set_api_address(api::api_settings_of(view).address);
    rules_.set_external_addresses(view.derived<ExternalAddresses>()->ips);
    for (const auto& problem : rules_.update(view, *setup_.window))
      report_problem(setup_, writer_, view, problem);
    // Only the first update tells which ports to check.
    rules_.set_open_ports(machine_ports_.update(view, rules_.wanted_ports(), verify, writer_));
    (void)rules_.update(view, *setup_.window);
    SHOAL_TRY(apply_table(rules_.table(), verify));
    health_ports_.update(rules_.health_checks());
    const UdpTargets changed = rules_.changed_udp();
    if (changed.empty()) return {};
    SHOAL_TRY(delete_udp_flows([&](Address frontend, Address endpoint) {
      const auto found = changed.find(frontend);
      return found != changed.end() && !std::ranges::binary_search(found->second, endpoint);
    }));
    rules_.clear_changed_udp();
    return {};
  }

 private:
  const NetworkSetup setup_;
  node::Writer writer_{"network", setup_.writer};
  ServiceRules rules_;
  HealthPorts health_ports_;
  MachinePorts machine_ports_{setup_.node, *setup_.writer.clock};
  std::shared_ptr<const CurrentRanges> ranges_;
};

class PolicySync final : public node::Sync {
 public:
  static constexpr std::string_view sources[] = {policies_prefix, "/pods/", "/namespaces/",
                                                 objects::quarantines_prefix};

  explicit PolicySync(const NetworkSetup& setup)
      : node_(setup.node),
        policy_gate_(setup.policy_gate),
        sandboxes_(setup),
        writer_("network", setup.writer) {}

  bool in_progress() const override { return sandboxes_.is_open() || ask_again_; }

  Status run(const objects::View& view, bool verify) override {
    Revision last;
    for (const auto prefix : sources)
      last = std::max(last, view.snapshot().last_change(store::ResourceFilter::bit_of(prefix)));
    if (last_change_ != last || sandboxes_.has_result() || ask_again_ ||
        (verify && interfaces_.has_unconfirmed()))
      SHOAL_TRY(update(view, last));
    last_change_ = last;
    // The rules of the previous process stay in place until the runtime has answered, because only
    // they know which pod owns which interface.
    if (!has_table_ && !knows_interfaces_ && has_policies_ &&
        has_rules(table_, "forward-interfaces"))
      return runtime_status_;
    has_table_ = true;
    SHOAL_TRY(apply_table(table_, verify));
    if (kernel_has_ipv6()) SHOAL_TRY(apply_table(ipv6_table_, verify));
    if (has_bridge_) SHOAL_TRY(enable_bridge_filter());
    if (policy_gate_) policy_gate_->update(has_policies_, interfaces_.connected());
    return runtime_status_;
  }

 private:
  Status update_interfaces(const objects::View& view, Revision last) {
    PodRoutes routed;
    if (has_policies_) {
      SHOAL_ASSIGN(routed, pod_routes(node_.pod_range));
    }
    has_bridge_ = routed.bridge != 0;
    if (!sandboxes_.is_open()) asked_at_ = last;
    bool asked = false;
    auto items = interfaces_.update(view, node_, routed, [&] {
      asked = true;
      auto all = sandboxes_.poll(routed);
      if (all) runtime_status_ = all->status();
      if (all && all->ok()) return std::optional(std::move(**all));
      // Before the first answer, an empty list would block all running pods.
      return knows_interfaces_ ? std::optional(std::vector<Sandbox>()) : std::nullopt;
    });
    if (!asked) {
      sandboxes_.cancel();
      runtime_status_ = {};
    }
    const bool answered = !sandboxes_.is_open() && runtime_status_.ok();
    ask_again_ = answered && interfaces_.has_unconfirmed() && asked_at_ != last;
    knows_interfaces_ = has_policies_ && (knows_interfaces_ || answered);
    table_.put("interfaces", std::move(items));
    return {};
  }

  Status update(const objects::View& view, Revision last) {
    const objects::ReadCheck reads;
    auto rules = policy_rules(view, node_);
    SHOAL_TRY(reads.status());  // without a policy, its pods would be open: keep the old rules
    has_policies_ = !rules.items.all.empty();
    SHOAL_TRY(update_interfaces(view, last));
    table_.put("policies", std::move(rules.items));
    ipv6_table_.put("policies", ipv6_policy_rules(has_policies_));
    const auto reported = std::exchange(too_large_, {});
    for (const auto& [namespace_, name] : rules.too_large) {
      const auto policy = view.get<networking::NetworkPolicy>(namespace_, name);
      too_large_.insert(policy.revision);
      if (reported.contains(policy.revision)) continue;
      writer_.report(
          view, {"networking.k8s.io/v1", "NetworkPolicy", namespace_, name, policy->metadata.uid},
          {true, "LimitExceeded",
           "The policy is too large, so its last rules allow no traffic on node " + node_.name +
               ". Split it into several policies"});
    }
    return {};
  }

  const LocalNode node_;
  const std::shared_ptr<agent::PolicyGate> policy_gate_;
  SandboxQuery sandboxes_;
  Revision asked_at_;       // the last change before the query began
  bool ask_again_ = false;  // its answer may be older than a pod
  Status runtime_status_;
  node::Writer writer_;
  Table table_{"shoal-policies"}, ipv6_table_{"shoal-policies", Table::Family::ip6};
  PodInterfaces interfaces_;
  bool has_policies_ = false, has_bridge_ = false, knows_interfaces_ = false;
  bool has_table_ = false;  // this instance has replaced the table of its predecessor
  std::optional<Revision> last_change_;
  std::set<Revision> too_large_;
};

class AnnouncementSync final : public node::Sync {
 public:
  AnnouncementSync(NetworkSetup setup, node::SyncWaker wake)
      : setup_(std::move(setup)), wake_(std::move(wake)) {}

  Status run(const objects::View& view, bool verify) override {
    if (view.derived<controllers::LoadBalancerAddresses>()->by_service.empty()) {
      responder_.reset();
      return {};
    }
    if (!responder_) {
      responder_ = ArpResponder::start(setup_.node.ip, wake_);
      taken_over_.clear();
      announced_.clear();
    }
    const auto own = answer_for_own(view, false);
    if (verify) announced_.clear();
    if (own == announced_) return {};
    // A node without a leader does not know whether another node has taken over.
    const auto current = current_view(setup_);
    is_outdated_ = !current;
    if (!current) {
      answer_for_own(view, false);
      return {};
    }
    for (const auto ip : answer_for_own(*current, true)) {
      const Status status = announced_.insert(ip).second ? responder_->announce(ip) : Status();
      if (!status.ok()) responder_.reset();  // the interface may have been replaced
      SHOAL_TRY(status);
    }
    return {};
  }

 private:
  // Returns the addresses to announce. Without a leader, it may be this node that is cut off.
  std::set<uint32_t> answer_for_own(const objects::View& view, bool has_leader) {
    index_.update(view, *setup_.window);
    const auto all = announced_by(setup_.node.name, view, index_, setup_.partly_cut_off());
    std::set<uint32_t> owners, wanted = all.own, answered = all.own;
    for (const auto& [ip, owner] : all.standby) owners.insert(owner);
    const auto gone = responder_->watch(owners);
    for (const auto& [ip, owner] : all.standby) {
      if (!gone.contains(owner)) continue;
      wanted.insert(ip);
      if (has_leader) taken_over_.insert(ip);
    }
    std::erase_if(taken_over_, [&](uint32_t ip) { return !all.standby.contains(ip); });
    std::erase_if(announced_, [&](uint32_t ip) { return !wanted.contains(ip); });
    answered.insert(taken_over_.begin(), taken_over_.end());
    responder_->answer_for(std::move(answered), is_outdated_);
    return wanted;
  }

  const NetworkSetup setup_;
  const node::SyncWaker wake_;
  ServiceIndex index_{"announcements"};
  std::unique_ptr<ArpResponder> responder_;
  std::set<uint32_t> announced_;
  // No leader has confirmed the view. A successor may exist whose announcements this node does not
  // hear, or the whole control plane may be down, so the node answers only if nobody else does.
  bool is_outdated_ = true;
  // If their owner returns, the responder answers for these until the owner announces them again.
  std::set<uint32_t> taken_over_;
};

}  // namespace

std::vector<node::SyncSpec> network_syncs(const NetworkSetup& setup) {
  const node::SyncWaker wake;
  return {
      {.name = "routes",
       .sources = {cluster::members_prefix, service_ranges_prefix},
       .make = [=] { return std::make_unique<RouteSync>(setup); },
       .wake = setup.paths->wake_routes},
      {"services",
       {services_prefix, slices_prefix, cluster::members_prefix, service_ranges_prefix, "/nodes/",
        controllers::LoadBalancerAddresses::sources[0]},
       [=] { return std::make_unique<ServiceSync>(setup); }},
      {"policies",
       {std::begin(PolicySync::sources), std::end(PolicySync::sources)},
       [=] { return std::make_unique<PolicySync>(setup); }},
      // ARP ends with the process, so it cannot wait long for a leader.
      {.name = "announcements",
       .sources = {services_prefix, slices_prefix, cluster::members_prefix, "/nodes/",
                   controllers::LoadBalancerAddresses::sources[0]},
       .make = [=] { return std::make_unique<AnnouncementSync>(setup, wake); },
       .leader_wait_max = 0s,
       .wake = wake},
  };
}

}  // namespace shoal::network
