#include "tools/client/health/judge.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::health {
namespace {

using enum CheckState;

constexpr const char* look_at_machine = "Run `shoal doctor` and `journalctl -u shoal` there.";

bool serves_clients(const client::Peer& peer) {
  return peer.connected && peer.role != "Worker" && peer.role != "Witness";
}

bool has_part(const client::Peer& peer, std::string_view part) {
  return std::ranges::any_of(peer.checks, [&](const cluster::Check& check) {
    return check.part == part && check.state != unused;
  });
}

size_t count_with_part(const std::vector<client::Peer>& peers, std::string_view part) {
  return std::ranges::count_if(peers, [&](const auto& peer) { return has_part(peer, part); });
}

std::string port_of(const std::string& address) {
  return address.substr(address.rfind(':') + 1);
}

std::string nodes_text(size_t count) {
  return fmt::format("{} node{}", count, count == 1 ? "" : "s");
}

void judge_peer(const client::Peer& peer, Verdict& verdict) {
  const auto add = [&](CheckState state, const std::string& message) {
    verdict.add(Area::nodes, state, message, peer.name);
  };
  if (peer.health == "Dead")
    return add(failed, "The node is dead. Start it, or remove it with `shoal raft remove`.");
  if (!peer.connected)
    return add(failed, fmt::format("The node does not answer. {}", look_at_machine));
  if (peer.health == "WrongClock")
    add(failed, "The node has a wrong clock, and gets no work. Run `timedatectl` there.");
  else if (peer.health != "Healthy")
    add(failed, "The node is stalled, and gets no work. Check its disk, and `shoal raft status`.");
  if (peer.checks.empty())
    add(pending, "The node reports no checks. If its version is older, upgrade it.");
  for (const cluster::Check& check : peer.checks)
    if (check.state > ok) verdict.findings.push_back({peer.name, check});
}

void judge_conditions(const core::Node& node, bool is_member, Verdict& verdict) {
  const char* advice =
      is_member ? look_at_machine : "If it has left the cluster, run `kubectl delete node`.";
  const std::string& name = node.metadata.name;
  bool has_status = false;
  for (const auto& condition : node.status.conditions) {
    const bool holds = condition.status == "True";
    has_status |= condition.type == "Ready";
    if (condition.type == "Ready" && !holds)
      verdict.add(Area::nodes, failed,
                  fmt::format("The node is not ready. {} Reason: {}", advice, condition.message),
                  name);
    // The checks of the member have the same findings as MachineProblem, and are newer.
    if (condition.type != "Ready" && condition.type != "MachineProblem" && holds)
      verdict.add(
          Area::nodes, failed,
          fmt::format("{}: {} (see `kubectl describe node`)", condition.type, condition.message),
          name);
  }
  if (!has_status)
    verdict.add(Area::nodes, pending, fmt::format("The Node has no status yet. {}", advice), name);
}

void judge_api_address(const Reachability& seen, const std::vector<client::Peer>& peers,
                       Verdict& verdict) {
  const auto add = [&](CheckState state, const std::string& text) {
    verdict.add(Area::address, state, seen.api_host + " " + text);
  };
  if (seen.api_host.empty())
    return verdict.add(Area::address, unused,
                       "The cluster has no API address, so clients name a node.");
  // A client that reaches no node directly uses a tunnel or NAT, so its failure proves nothing.
  if (!seen.api_answer.ok())
    return add(seen.open.empty() ? unknown : failed,
               "does not serve this machine: " + seen.api_answer.message() +
                   ". Check DNS, routes and firewalls. In a cloud, an address needs "
                   "--api-address-command.");
  if (!seen.api_host_moves) return add(ok, "answers this machine.");
  // Every node answers its own requests to the address, even if no node owns it.
  for (const client::Peer& peer : peers)
    if (has_part(peer, cluster::address_owner_part))
      return add(ok, "answers this machine, and " + peer.name + " has it.");
  add(pending, "has no owner. Read the logs of the nodes.");
}

}  // namespace

void judge_peers(const std::vector<client::Peer>& peers, Verdict& verdict) {
  if (std::ranges::none_of(peers, &client::Peer::leader))
    verdict.add(Area::nodes, failed,
                "The cluster has no leader, so it accepts no writes. See `shoal raft status`.");
  for (const client::Peer& peer : peers) judge_peer(peer, verdict);
  if (std::ranges::all_of(peers, [](const auto& peer) { return peer.checks.empty(); })) return;

  if (const size_t count = count_with_part(peers, cluster::pod_connections_part))
    verdict.add(Area::network, ok,
                count == 1 ? "A test pod reaches DNS."
                           : "Test pods on " + nodes_text(count) + " reach each other and DNS.");
  else
    verdict.add(Area::network, unused, "The nodes do not manage the network of pods.");
  if (count_with_part(peers, cluster::proxy_part) == 0)
    verdict.add(Area::ingress, unused, "No node serves Ingresses.");
  verdict.add(Area::credentials, ok,
              fmt::format("No certificate needs your action within {} days.",
                          cluster::expiry_warning / 24h));
}

void judge_nodes(const std::vector<core::Node>& nodes, const std::vector<client::Peer>& peers,
                 Verdict& verdict) {
  std::set<std::string> members, unregistered, dead;
  for (const client::Peer& peer : peers) {
    members.insert(peer.name);
    if (has_part(peer, cluster::runtime_part)) unregistered.insert(peer.name);
    if (peer.health == "Dead") dead.insert(peer.name);
  }
  for (const core::Node& node : nodes) {
    unregistered.erase(node.metadata.name);
    if (!dead.contains(node.metadata.name))
      judge_conditions(node, members.contains(node.metadata.name), verdict);
  }
  for (const std::string& name : unregistered)
    verdict.add(Area::nodes, pending,
                fmt::format("The member has no Node yet. {}", look_at_machine), name);
  verdict.add(Area::nodes, ok,
              "The leader has a quorum, and all parts of " + nodes_text(peers.size()) + " work.");
}

Status check_pod_network(const client::Peer& peer) {
  const auto failure = [&](const char* text) {
    return Status(Code::unavailable, "the pods on " + peer.name + " " + text);
  };
  CheckState worst = peer.connected && !peer.checks.empty() ? ok : unknown;
  for (const cluster::Check& check : peer.checks) {
    if (check.area != Area::network) continue;
    if (check.part == cluster::pod_isolation_part && check.state == failed)
      return failure("cannot reach other nodes");
    if (check.part != cluster::pod_connections_part || check.state != failed)
      worst = std::max(worst, check.state);
  }
  if (worst <= warning) return {};
  return failure(worst == failed ? "have a broken network" : "have an untested network");
}

std::vector<Endpoint> endpoints_of(const std::vector<client::Peer>& peers,
                                   const Reachability& seen) {
  std::vector<Endpoint> endpoints;
  for (const client::Peer& peer : peers) {
    if (!serves_clients(peer)) continue;
    endpoints.push_back({peer.address, Area::nodes, peer.name});
    const bool owns_address = seen.api_host_moves && has_part(peer, cluster::address_owner_part);
    for (const cluster::Check& check : peer.checks) {
      for (const std::string& address : check.endpoints) {
        endpoints.push_back({address, check.area, peer.name});
        if (owns_address)
          endpoints.push_back({seen.api_host + ":" + port_of(address), check.area, ""});
      }
    }
  }
  return endpoints;
}

void judge_reachability(const Reachability& seen, const std::vector<client::Peer>& peers,
                        Verdict& verdict) {
  judge_api_address(seen, peers, verdict);
  if (const size_t count = count_with_part(peers, cluster::proxy_part))
    verdict.add(Area::ingress, ok, "HAProxy answers on " + nodes_text(count) + ".");
  if (seen.open.empty()) {
    if (verdict.state_of(Area::ingress) == ok)
      verdict.add(Area::ingress, ok,
                  "This machine reaches no node directly, so it has not tested their firewalls.");
    return;
  }
  // A port that is closed everywhere may admit only a load balancer, or be closed on purpose.
  std::set<std::string> open_ports;
  for (const auto& [address, area, node] : endpoints_of(peers, seen)) {
    // A node reaches its own ports and the API address without passing a firewall.
    const bool is_own = !seen.own_node.empty() && (node == seen.own_node || node.empty());
    if (seen.open.contains(address) && !is_own) open_ports.insert(port_of(address));
  }
  for (const auto& [address, area, node] : endpoints_of(peers, seen)) {
    if (seen.open.contains(address)) continue;
    const std::string port = port_of(address);
    verdict.add(area, open_ports.contains(port) ? failed : warning,
                fmt::format("This machine gets no answer at {}. Check the firewalls on the way.",
                            node.empty() ? address : "port " + port),
                node);
  }
}

}  // namespace shoal::health
