#include "node/daemon/hosting/syncs.hpp"

#include <unistd.h>

#include "actors/cluster/context/peer_comparison.hpp"
#include "node/agent/plugins/driver_sync.hpp"
#include "node/agent/volumes/claims/volume_folders.hpp"
#include "node/network/child/child.hpp"
#include "node/network/dns/sync/dns_sync.hpp"
#include "node/network/external_address_sync.hpp"
#include "node/network/ingress/acme/issuer.hpp"
#include "node/network/ingress/ingress_metrics.hpp"
#include "node/network/ingress/ingress_sync.hpp"
#include "node/network/kernel/kernel.hpp"
#include "node/network/network.hpp"
#include "node/network/tunnel/tunnel_sync.hpp"
#include "node/operations/doctor/doctor.hpp"

namespace shoal::daemon {
namespace {

std::map<routing::ListenerPort, network::Address> ingress_addresses(
    const options::Options& options) {
  std::map<routing::ListenerPort, network::Address> addresses;
  for (const bool secure : {false, true}) {
    const options::Endpoint& standard = secure ? options.listen_https : options.listen_http;
    const uint32_t ip = parse_ipv4(standard.host).value_or(0);
    if (standard.port != 0) addresses[{secure}] = {ip, standard.port};
    for (const auto& [port, with_tls] : options.gateway_ports)
      if (with_tls == secure) addresses[{secure, port}] = {ip, port};
  }
  return addresses;
}

Result<network::LocalNode> local_node(const options::Options& options, const node::State& state,
                                      const std::string& pod_cidr) {
  if (geteuid() != 0) return Status(Code::forbidden, "--manage-network needs root");
  if (access(network::nft_path, X_OK) != 0)
    return Status(Code::not_found, "--manage-network needs nft: install the package nftables");
  const auto ip = parse_ipv4(options.advertise);
  if (!ip || options.advertise.starts_with("127."))
    return Status(
        Code::invalid,
        "--manage-network needs --advertise with an IPv4 address that pods can reach, not " +
            options.advertise);
  const auto pods = parse_ipv4_range(pod_cidr);
  if (!pods || pod_cidr.starts_with("127.") || network::contains(*pods, *ip))
    return Status(
        Code::invalid,
        "--manage-network needs a --pod-cidr without addresses of this machine, not " + pod_cidr);
  std::map<int32_t, network::Address> ingress;
  for (const auto& [port, address] : ingress_addresses(options))
    ingress[int32_t(port.number)] = {address.ip ? address.ip : *ip, address.port};
  return network::LocalNode{options.name,
                            options.zone,
                            *ip,
                            *pods,
                            parse_ipv4(options.cluster_dns).value(),
                            options.own_ports(),
                            options.vxlan,
                            options.listen_peer.port,
                            ingress,
                            options.listen_kubelet.port,
                            state.self().encrypts || cluster::is_encrypted(state.identity().known),
                            state.self().behind_nat};
}

std::string access_log_of(const options::Options& options) {
  const std::string& given = options.ingress_access_log;
  return given.empty() ? options.data_dir + "/ingress/access.log" : given == "none" ? "" : given;
}

// The ports of the API and of the Ingress.
std::vector<uint16_t> public_ports(const options::Options& options) {
  auto ports = options.own_ports();
  std::erase(ports, options.listen_peer.port);
  std::erase(ports, options.listen_kubelet.port);
  return ports;
}

node::SyncSpec drivers_of(const agent::AgentSetup& agent, const options::Options& options,
                          const Clock& clock) {
  const std::string& folder = options.containers.kubelet_dir;
  return plugins::driver_sync({agent.node, folder, agent.drivers, agent.writer, agent.tokens,
                               &clock, agent.runtime.ref, agent.volume_pool.get()});
}

doctor::Findings ingress_findings(const std::vector<std::string>& port_errors,
                                  const Status& start) {
  doctor::Findings findings;
  for (const auto& error : port_errors)
    findings.push_back({"ingress", doctor::Finding::Level::error, "The Ingress " + error,
                        "stop the program that `ss -ltnp` shows at this port, or move the Ingress "
                        "with --listen-http and --listen-https"});
  if (!start.ok() && findings.empty())
    findings.push_back({"ingress", doctor::Finding::Level::error,
                        "HAProxy does not start: " + start.message(),
                        "see the events sync_failed and child_output in the log of this node"});
  return findings;
}

node::SyncSpec port_tests(const network::ApiAddressSetup& setup, const options::Options& options,
                          std::shared_ptr<doctor::SharedFindings> published) {
  std::vector<uint16_t> ingress_ports{options.listen_http.port, options.listen_https.port};
  std::erase(ingress_ports, 0);
  return network::port_tests_sync(setup, ingress_ports, [=](const network::PortErrors& errors) {
    doctor::Findings findings;
    for (const auto& [port, error] : errors) {
      const bool of_api = port == setup.api_port;
      if (!of_api && setup.shared->ingress_fails) continue;  // ingress_findings() has the cause
      findings.push_back({of_api ? "api" : "ingress", doctor::Finding::Level::error,
                          "The other nodes cannot use port " + std::to_string(port) + " (" + error +
                              "), so the API address avoids this node",
                          "open the port in this machine's firewall; if it is open, see the log "
                          "of this node"});
    }
    published->publish(std::move(findings));
  });
}

std::vector<node::SyncSpec> network_and_doctor(
    const network::NetworkSetup& setup, const options::Options& options,
    std::shared_ptr<const doctor::SharedFindings> of_ingress,
    std::shared_ptr<const doctor::SharedFindings> of_ports,
    std::shared_ptr<node::HealthBoard> health) {
  const bool has_cni = options.runtime == options::RuntimeChoice::cri;
  auto specs = network::network_syncs(setup);
  for (auto& spec : doctor::doctor_syncs(
           {setup.node, options.open_firewall, options.cluster_cidr,
            has_cni ? options.containers.cni_config_dir : "", options.resolv_conf, setup.paths,
            setup.replica, setup.writer, of_ingress, of_ports, health, options.data_dir}))
    specs.push_back(std::move(spec));
  for (auto& spec : specs) spec.area = cluster::Area::network;
  return specs;
}

}  // namespace

Result<std::unique_ptr<node::Syncs>> open_syncs(
    const options::Options& options, const node::SyncSetup& setup, const node::State& state,
    const Agents& agents, const Clock& clock,
    const std::shared_ptr<network::ApiAddress>& api_address, std::vector<node::SyncSpec> others) {
  const agent::AgentSetup& own = agents.own_setup();
  std::vector<node::SyncSpec> specs;
  const node::WriterSetup writer{options.name, own.writer, &clock};
  const auto of_ingress = std::make_shared<doctor::SharedFindings>();
  network::LocalNode this_node{options.name, options.zone};
  if (options.manage_network) {
    SHOAL_ASSIGN(const auto node, local_node(options, state, own.pod_cidr));
    this_node = node;
    const auto of_ports = std::make_shared<doctor::SharedFindings>();
    const network::NetworkSetup parts{
        node,          &state.store().window(), writer,          own.runtime.ref,
        setup.replica, setup.catch_up,          own.policy_gate, api_address->partly_cut_off};
    specs = network_and_doctor(parts, options, of_ingress, of_ports, setup.health);
    SHOAL_ASSIGN(specs.emplace_back(),
                 network::tunnel_sync(
                     {node, options.data_dir, state.self().tunnel_key, parts.paths, &clock}));
    if (!state.self().worker) {
      const network::ApiAddressSetup address{node,
                                             options.listen_api.host,
                                             options.listen_api.port,
                                             public_ports(options),
                                             state.member(),
                                             &state.leadership(),
                                             setup.catch_up,
                                             api_address,
                                             options.api_address_command,
                                             options.api_address_timeout,
                                             writer,
                                             setup.health};
      specs.push_back(network::api_address_sync(address));
      specs.push_back(port_tests(address, options, of_ports));
    }
    specs.push_back(dns::dns_sync({node.dns_ip, options.data_dir, options.resolv_conf, writer,
                                   &state.store().window(), setup.metrics}));
    specs.back().area = cluster::Area::network;
  } else {
    network::remove_child(options.data_dir, "dns");
    const dns::DnsMetrics unused(*setup.metrics);  // every node lists the same metrics
  }
  specs.push_back(
      network::external_address_sync({writer, parse_ipv4(options.advertise).value_or(0),
                                      options.external_address, options.detect_external_address}));
  // By this clock, a good certificate does not look expired when the machine's clock is wrong.
  const Clock* agreed_clock = api_address->comparison.get();
  if (!state.self().worker)
    specs.push_back(acme::issuer_sync({options.name, own.writer, agreed_clock}, setup.health));
  if (options.serves_ingress()) {
    const auto on_result = [=](const auto& port_errors, const Status& start) {
      if (api_address) api_address->ingress_fails = !port_errors.empty() || !start.ok();
      of_ingress->publish(ingress_findings(port_errors, start));
    };
    specs.push_back(network::ingress_sync(
        {ingress_addresses(options), this_node, options.manage_network, options.data_dir,
         access_log_of(options), options.ingress_proxies, writer, &state.store().window(),
         agreed_clock, setup.metrics, on_result, setup.health}));
  } else {
    network::remove_child(options.data_dir, "ingress");
    const network::IngressMetrics unused(*setup.metrics);
  }
  const auto is_here = [&agents](const std::string& node) { return agents.find(node) != nullptr; };
  specs.push_back(
      agent::volume_folders({options.volumes_path(), is_here, options.name, own.writer, &clock}));
  if (own.drivers) specs.push_back(drivers_of(own, options, clock));
  std::ranges::move(others, std::back_inserter(specs));
  return std::make_unique<node::Syncs>(setup, std::move(specs));
}

}  // namespace shoal::daemon
