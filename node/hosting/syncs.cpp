#include "node/hosting/syncs.hpp"

#include <unistd.h>

#include "node/agent/drivers/driver_sync.hpp"
#include "node/agent/parts/node_writes.hpp"
#include "node/agent/volumes/claims/volume_folders.hpp"
#include "node/ingress/acme/issuer.hpp"
#include "node/ingress/ingress_sync.hpp"
#include "node/network/kernel/kernel.hpp"
#include "node/network/network.hpp"
#include "schema/base/random.hpp"

namespace shoal::node {
namespace {

std::map<routing::ListenerPort, network::Address> ingress_addresses(const Options& options) {
  std::map<routing::ListenerPort, network::Address> addresses;
  for (const bool secure : {false, true}) {
    const Endpoint& standard = secure ? options.listen_https : options.listen_http;
    const uint32_t ip = parse_ipv4(standard.host).value_or(0);
    if (standard.port != 0) addresses[{secure}] = {ip, standard.port};
    for (const auto& [port, with_tls] : options.gateway_ports)
      if (with_tls == secure) addresses[{secure, port}] = {ip, port};
  }
  return addresses;
}

Result<network::LocalNode> local_node(const Options& options, const std::string& pod_cidr) {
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
  return network::LocalNode{options.name,
                            options.zone,
                            *ip,
                            *pods,
                            parse_ipv4(options.cluster_dns).value(),
                            options.own_ports(),
                            options.vxlan,
                            options.listen_peer.port};
}

std::shared_ptr<network::KeptSockets> kept_sockets(const Options& options) {
  std::set<network::Address> wanted;
  for (const auto& [port, address] : ingress_addresses(options)) wanted.insert(address);
  if (options.manage_network)
    wanted.insert({parse_ipv4(options.cluster_dns).value(), network::dns_port});
  return std::make_shared<network::KeptSockets>(wanted);
}

SyncSpec drivers_of(const agent::AgentSetup& agent, const Options& options, const Clock& clock) {
  const std::string& folder = options.containers.kubelet_dir;
  const auto plan = [&agent, &clock](const objects::View& view, const objects::Operation& write) {
    const NodeEpoch epoch = view.snapshot().node_epoch(agent.node);
    return agent::plan_as_node(agent, epoch, view, write, clock.wall(), entropy());
  };
  return plugins::driver_sync({agent.node, folder, agent.drivers, plan, agent.propose, agent.tokens,
                               &clock, agent.runtime.ref, agent.pool});
}

}  // namespace

Result<std::unique_ptr<Syncs>> open_syncs(const Options& options, const SyncSetup& setup,
                                          const State& state, const Agents& agents,
                                          const Clock& clock) {
  const agent::AgentSetup& own = agents.own_setup();
  std::vector<SyncSpec> specs;
  const WriterSetup writer{options.name, own.propose, &clock};
  const auto sockets = kept_sockets(options);
  if (options.manage_network) {
    SHOAL_ASSIGN(const auto node, local_node(options, own.pod_cidr));
    specs = network::network_syncs({node, &state.store().window(), options.resolv_conf, writer,
                                    own.runtime.ref, setup.replica, setup.catch_up, sockets,
                                    own.policy_gate});
  }
  specs.push_back(acme::issuer_sync(writer));
  if (options.serves_ingress()) {
    specs.push_back(network::ingress_sync({ingress_addresses(options),
                                           {options.name, options.zone},
                                           writer,
                                           &state.store().window(),
                                           &clock,
                                           sockets}));
  }
  const auto is_here = [&agents](const std::string& node) { return agents.find(node) != nullptr; };
  specs.push_back(volume_folders({options.volumes_path(), is_here, own.propose, &clock}));
  if (own.drivers) specs.push_back(drivers_of(own, options, clock));
  return std::make_unique<Syncs>(setup, std::move(specs));
}

}  // namespace shoal::node
