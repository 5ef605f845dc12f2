// The Sync `checkup`.

#include "node/network/current_ranges.hpp"
#include "node/network/kernel/kernel.hpp"
#include "node/network/kernel/machine.hpp"
#include "node/network/tunnel/tunnel_key.hpp"
#include "node/operations/doctor/doctor.hpp"
#include "node/operations/doctor/machine/examination.hpp"
#include "node/operations/doctor/network_tester.hpp"
#include "node/operations/doctor/rules/sites.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/random.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::doctor {
namespace {

using cluster::probe_annotation;

// At most this many runs follow each other quickly while the Node does not exist yet.
constexpr int early_runs_max = 10;

const core::NodeCondition* condition_in(const core::Node& node, std::string_view type) {
  for (const auto& condition : node.status.conditions)
    if (condition.type == type) return &condition;
  return nullptr;
}

struct Neighbours {
  static constexpr std::string_view sources[] = {cluster::members_prefix, "/nodes/",
                                                 network::service_ranges_prefix};
  static Neighbours derive(const objects::View& view) {
    Neighbours all;
    all.members = cluster::members_of(view.snapshot());
    for (const auto& [name, member] : all.members) {
      const auto ip = parse_ipv4(member.host);
      const auto pods = parse_ipv4_range(member.pod_cidr);
      if (!ip || !pods) continue;
      all.ranges.push_back({*pods, true, *ip});
      const auto node = view.get<core::Node>("", name);
      const auto* ready = node ? condition_in(*node, "Ready") : nullptr;
      const bool has_probe = ready && ready->status == "True" && !member.stalled && !member.dead &&
                             node->metadata.annotations.get(probe_annotation);
      // The path to a dead node is measured too, because its MTU may be the reason.
      all.peers.push_back({name, *ip, has_probe ? network::probe_ip_in(*pods) : 0});
    }
    for (const auto& object : view.list<networking::ServiceCIDR>(""))
      for (const auto& text : object->spec.cidrs)
        if (const auto range = parse_ipv4_range(text)) all.ranges.push_back({*range, false});
    return all;
  }
  cluster::Members members;
  std::vector<NetworkTester::Peer> peers;
  std::vector<ClusterRange> ranges;
};

// The network of another program may have connected pods before shoald took precedence.
Findings check_pod_addresses(const objects::View& view, const network::LocalNode& node) {
  for (const auto& pod : view.by_index<core::Pod>("node", node.name)) {
    const auto ip = parse_ipv4(pod->status.podIP);
    if (!ip || pod->status.phase != "Running" || *ip == node.ip ||
        network::contains(node.pod_range, *ip))
      continue;
    return {{"cni", Finding::Level::error,
             "The pod " + pod->metadata.namespace_ + "/" + pod->metadata.name +
                 " has the address " + pod->status.podIP + ", which is not in the node's range " +
                 node.pod_range.to_string(),
             "remove the CNI file of the other program, and delete the pods with such addresses"}};
  }
  return {};
}

cluster::Check check_of(cluster::Area area, const char* part, const Findings& findings) {
  if (!has_error(findings)) return {area, cluster::CheckState::ok, part};
  return {area, cluster::CheckState::failed, part, condition_of(findings).message};
}

cluster::Check check_of_sites(const Findings& findings) {
  cluster::Check check = check_of(cluster::Area::network, "sites", findings);
  const auto warning = std::ranges::find(findings, Finding::Level::warning, &Finding::level);
  if (has_error(findings) || warning == findings.end()) return check;
  check.state = cluster::CheckState::warning;
  check.message = condition_of({}, {*warning}).message;
  return check;
}

// Returns the network of this machine that contains the private address of a node at another site,
// or "". Links bypass the tunnel, so a connection to the peer port shows whether the node is there.
std::string overlapped_by(const cluster::Member& member, uint32_t ip,
                          const std::vector<network::Card>& cards) {
  if (member.nat_address.empty()) return "";
  for (const auto& range : network::attached_networks(cards))
    if (network::contains(range, ip) &&
        network::try_connections({{ip, member.port}}, 500ms)[0] != 0)
      return range.to_string();
  return "";
}

class CheckupSync final : public node::Sync {
 public:
  CheckupSync(DoctorSetup setup, std::shared_ptr<SharedFindings> closed)
      : setup_(std::move(setup)), closed_(std::move(closed)) {}

  Status run(const objects::View& view, bool) override {
    SHOAL_ASSIGN(const auto cards, network::list_cards());
    if (view.snapshot().count(cluster::members_prefix) == 0) return {};
    const auto neighbours = view.derived<Neighbours>();
    warn_of_unused_flag(view);
    const bool encrypted = setup_.node.encrypt || cluster::is_encrypted(neighbours->members);
    const network::Card card = card_with(setup_.node.ip, cards);
    // In an encrypted cluster, the test packets go through the tunnel.
    const uint32_t path_mtu = card.mtu - (encrypted ? network::tunnel_header_bytes : 0);
    SHOAL_TRY(test_network(neighbours->peers, path_mtu));
    SHOAL_ASSIGN(const auto networks, read_used_networks(cards, setup_.resolv_conf));
    Findings findings = check_ranges(neighbours->ranges, networks);
    if (!setup_.cni_config_dir.empty()) {
      append(findings, check_cni(setup_.cni_config_dir, setup_.node.pod_range.to_string(), true));
      append(findings, check_pod_addresses(view, setup_.node));
    }
    // A closed firewall is only a problem if its owner has not admitted the traffic either.
    ProbeFailures failed = tester_.failures();
    failed.encrypted = encrypted;
    failed.lacks_tunnel =
        encrypted && std::ranges::count(cards, network::tunnel_device, &network::Card::name) == 0;
    const Findings failures = explain(failed, setup_.node);
    if (!failures.empty() || !tester_.has_probe()) append(findings, *closed_->get());
    append(findings, failures);
    report_health(findings);
    const Findings of_sites = explain(site_facts(neighbours->members, cards, path_mtu));
    setup_.health->report(check_of_sites(of_sites), setup_.writer.clock->mono());
    // The first error gives the reason, and ServingNodes looks for that of the Ingress.
    Findings all = *setup_.of_ingress->get();
    append(all, *setup_.of_ports->get());
    append(all, of_sites);
    append(all, findings);
    // The tests take time, and a write needs the current Node.
    return publish(setup_.replica->view(), cards, condition_of(all, of_sites));
  }

  bool in_progress() const override { return run_again_ || is_testing(); }

 private:
  bool is_testing() const { return tester_.is_undecided() || tester_.has_untested_peer(); }

  // `path_mtu` is what the tester measures if no path is narrower than the card.
  SiteFacts site_facts(const cluster::Members& members, const std::vector<network::Card>& cards,
                       uint32_t path_mtu) const {
    const network::Card card = card_with(setup_.node.ip, cards);
    SiteFacts facts{.cluster_encrypts = cluster::is_encrypted(members),
                    .card = card.name,
                    .card_mtu = card.mtu};
    facts.node_encrypts = facts.cluster_encrypts || setup_.node.encrypt;
    facts.clock_behind = network::clock_behind_key(setup_.data_dir, setup_.writer.clock->wall());
    for (const auto& [name, member] : members) {
      const auto ip = parse_ipv4(member.host);
      if (!ip || member.pod_cidr.empty() || member.dead || name == setup_.node.name) continue;
      const uint32_t mtu = tester_.mtus().contains(*ip) ? tester_.mtus().at(*ip) : 0;
      facts.peers.push_back({name, *ip, !member.tunnel_key.empty(),
                             mtu && mtu < path_mtu ? path_mtu - mtu : 0,
                             overlapped_by(member, *ip, cards)});
    }
    return facts;
  }

  void report_health(const Findings& findings) const {
    using enum cluster::CheckState;
    Findings of_peers, of_machine;
    for (const Finding& each : findings)
      (each.check == "peers" ? of_peers : of_machine).push_back(each);
    cluster::Check connections =
        check_of(cluster::Area::network, cluster::pod_connections_part, of_peers);
    if (!tester_.has_probe()) {
      connections.state = unknown;
      connections.message = "The node cannot test the connections of pods (" +
                            (probe_error_.empty() ? "they are on a bridge" : probe_error_) +
                            "). Test them with a pod.";
    } else if (connections.state == ok && is_testing()) {
      connections.state = pending;
      connections.message =
          "Some connections of pods have not worked yet. Repeat the command in a few seconds.";
    }
    const MonoTime now = setup_.writer.clock->mono();
    setup_.health->report(std::move(connections), now);
    setup_.health->report(
        {cluster::Area::network, tester_.is_isolated() ? failed : ok, cluster::pod_isolation_part},
        now);
    setup_.health->report(check_of(cluster::Area::network, "machine-network", of_machine), now);
    cluster::Check ports =
        check_of(cluster::Area::address, "client-ports", *setup_.of_ports->get());
    setup_.health->report(std::move(ports), now);
  }

  void warn_of_unused_flag(const objects::View& view) {
    const auto kept = cluster::cluster_cidr_of(view.snapshot());
    const Ipv4Range range = kept.value_or(cluster::default_cluster_cidr);
    if (setup_.cluster_cidr.value_or(range) != range && !warned_) {
      warned_ = true;
      log_warning("cluster_cidr_kept", {{"flag", "--cluster-cidr"}, {"range", range.to_string()}});
    }
  }

  Status test_network(std::vector<NetworkTester::Peer> peers, uint32_t interface_mtu) {
    const network::LocalNode& node = setup_.node;
    std::erase_if(peers, [&](const auto& peer) { return peer.ip == node.member_ip(); });
    SHOAL_TRY(apply_path_rules());
    if (!measured_) network::tune_kernel();  // some settings exist only once there are rules
    // On a bridge, the address of the probe is the broadcast address.
    SHOAL_ASSIGN(const auto routes, network::pod_routes(node.pod_range));
    const Status probe = tester_.keep_probe(routes.bridge == 0);
    if (probe_error_ != probe.message() && !probe.ok())
      log_warning("probe_not_created", {{"reason", probe.message()}});
    probe_error_ = probe.message();
    tester_.run_round(peers, interface_mtu);
    measured_ = true;
    setup_.paths->set(tester_.mtus());
    for (const auto& [ip, mtu] : tester_.mtus()) {
      if (logged_mtus_[ip] == mtu) continue;
      logged_mtus_[ip] = mtu;
      log_info("path_mtu_changed",
               {{"node", print_ipv4(ip)}, {"mtu", std::to_string(mtu ? mtu : interface_mtu)}});
    }
    return apply_path_rules();
  }

  // The rules of the previous process stay in place until this one has measured the paths.
  Status apply_path_rules() {
    if (!measured_ && has_rules(table_, network::Table::probe_chain)) return {};
    table_.put("paths", path_rules(setup_.node, tester_.mtus()));
    return apply_table(table_, true);
  }

  // Makes at most one write. The next run makes the other, or repeats it.
  Status publish(const objects::View& view, const std::vector<network::Card>& cards,
                 const ConditionText& text) {
    const auto stored = view.get<core::Node>("", setup_.node.name);
    // The agent's first writes must not conflict with these.
    const bool is_registered = stored && condition_in(*stored, "Ready");
    run_again_ = !is_registered && ++runs_without_node_ < early_runs_max;
    if (!is_registered || *writing_) return {};
    core::Node node = *stored;
    if (set_annotations(node, cards)) return write(view, objects::update_of(std::move(node)));
    const auto* before = condition_in(*stored, problem_condition);
    const bool held = before && before->status == "True";
    if (before && held == text.holds && before->message == text.message) return {};
    if (!text.holds && tester_.is_undecided()) return {};
    const auto now = api::Time::from_unix_ns(to_unix_ns(setup_.writer.clock->wall()));
    auto& all = node.status.conditions;
    // Some clients take the last condition for Ready.
    auto& condition =
        before ? all[size_t(before - stored->status.conditions.data())] : *all.emplace(all.begin());
    if (!before || held != text.holds) condition.lastTransitionTime = now;
    condition.lastHeartbeatTime = now;
    condition.type = std::string(problem_condition);
    condition.status = text.holds ? "True" : "False";
    condition.reason = text.reason;
    condition.message = text.message;
    if ((held || text.holds) && reported_ != text.message) {
      reported_ = text.message;
      report(view, *stored, text);
    }
    return write(view, objects::update_status_of(std::move(node)));
  }

  bool set_annotations(core::Node& node, const std::vector<network::Card>& cards) const {
    constexpr size_t networks_max = 64;
    auto attached = network::attached_networks(cards);
    attached.resize(std::min(attached.size(), networks_max));
    std::string networks;
    for (const auto& range : attached)
      networks += (networks.empty() ? "" : ",") + range.to_string();
    auto& annotations = node.metadata.annotations;
    const auto before = annotations;
    annotations[network::networks_annotation] = networks;
    annotations[probe_annotation] = print_ipv4(network::probe_ip_in(setup_.node.pod_range));
    if (!tester_.has_probe()) annotations.erase(probe_annotation);
    return !(annotations == before);
  }

  void report(const objects::View& view, const core::Node& node, const ConditionText& text) {
    if (text.holds)
      log_error("machine_problem", {{"problem", text.message}});
    else
      log_info("machine_problem_gone", {});
    writer_.report(view, {"v1", "Node", "", node.metadata.name, node.metadata.uid},
                   {text.holds, text.reason, text.message});
  }

  Status write(const objects::View& view, const objects::Operation& operation) {
    const auto& [name, writer, clock] = setup_.writer;
    SHOAL_ASSIGN(auto planned, writer.plan(name, view.snapshot().node_epoch(name), view, operation,
                                           clock->wall(), Seed::from_kernel()));
    run_again_ = planned.has_value();
    if (!planned) return {};
    *writing_ = true;
    writer(std::move(*planned),
           Reply<store::Outcome>([writing = writing_](const auto&) { *writing = false; }));
    return {};
  }

  const DoctorSetup setup_;
  const std::shared_ptr<SharedFindings> closed_;
  node::Writer writer_{"network", setup_.writer};
  NetworkTester tester_{setup_.node, *setup_.writer.clock};
  network::Table table_{"shoal-paths"};
  network::PathMtus logged_mtus_;
  std::string probe_error_, reported_;
  // Without a leader, a write stays pending for a long time.
  const std::shared_ptr<std::atomic<bool>> writing_ = std::make_shared<std::atomic<bool>>(false);
  int runs_without_node_ = 0;
  bool measured_ = false, warned_ = false, run_again_ = false;
};

}  // namespace

std::vector<node::SyncSpec> doctor_syncs(const DoctorSetup& setup) {
  if (!setup.cni_config_dir.empty())
    (void)check_cni(setup.cni_config_dir, setup.node.pod_range.to_string(), true);
  setup.health->expect(cluster::Area::network, cluster::pod_connections_part,
                       setup.writer.clock->mono());
  const auto closed = std::make_shared<SharedFindings>();
  return {firewall_sync(setup, closed),
          {.name = "checkup",
           .sources = {cluster::members_prefix},
           .make = [=] { return std::make_unique<CheckupSync>(setup, closed); },
           .leader_wait_max = leader_wait_max,
           .poll_gap = 1s}};
}

}  // namespace shoal::doctor
