#include "node/operations/doctor/rules/reachability.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "node/operations/doctor/rules/sites.hpp"

namespace shoal::doctor {
namespace {

constexpr std::string_view find_rule =
    "look for a rule that drops these packets (`nft list ruleset`, `iptables-save`, "
    "`iptables-legacy-save`)";
constexpr std::string_view use_vxlan = "add `vxlan = true` to the settings of all nodes";

std::string names_of(const std::vector<ProbeFailures::Peer>& peers) {
  constexpr size_t names_max = 5;
  std::string text;
  for (size_t i = 0; i < std::min(peers.size(), names_max); ++i)
    text += (i ? ", " : "") + peers[i].name;
  return text + (peers.size() > names_max ? " and others" : "");
}

std::string fix_between_nodes(const ProbeFailures& failures, bool vxlan) {
  if (failures.lacks_tunnel)
    return fmt::format("this node has no device {}; `shoal status` and its log say why",
                       network::tunnel_device);
  if (failures.encrypted)
    return fmt::format(
        "open UDP port {} on those nodes and on this one, also in the firewalls of their "
        "providers. `wg show {}` shows the latest handshakes",
        network::tunnel_port, network::tunnel_device);
  if (vxlan)
    return fmt::format("open UDP port {} between all nodes, and give `vxlan = true` to all or none",
                       network::vxlan_port);
  if (std::ranges::any_of(failures.peers, &ProbeFailures::Peer::behind_router))
    return fmt::format("the nodes do not share a network, so {}, or route the pod ranges",
                       use_vxlan);
  return fmt::format(
      "check the condition of those nodes. If a firewall or a cloud between the nodes drops "
      "packets "
      "with the addresses of pods, allow them, or {} and open UDP port {}",
      use_vxlan, network::vxlan_port);
}

Finding blocked(Finding::Level level, const std::string& ip, const std::vector<uint16_t>& ports) {
  return {"peers", level,
          fmt::format("{} does not answer at TCP port {}", ip, fmt::join(ports, ", ")),
          fmt::format("check that it runs, and open the ports there and in firewalls on the way, "
                      "such as with `ufw allow {}/tcp` or `firewall-cmd --permanent "
                      "--add-port={}/tcp && firewall-cmd --reload`",
                      fmt::join(ports, ","), fmt::join(ports, "/tcp --add-port="))};
}

}  // namespace

Findings explain(const ProbeFailures& failures, const network::LocalNode& node) {
  using enum Finding::Level;
  Findings findings;
  if (failures.forwarding)
    findings.push_back(
        {"forwarding", error,
         "This machine does not forward the packets of its pods, " + node.pod_range.to_string(),
         fmt::format("{}, and check that no program turns off net.ipv4.ip_forward", find_rule)});
  if (failures.name_server)
    findings.push_back({"dns", error,
                        "Pods cannot reach their name server at " + print_ipv4(node.dns_ip),
                        fmt::format("read the log of shoald, or {}", find_rule)});
  if (!failures.peers.empty() && !failures.forwarding)
    findings.push_back({"peers", error,
                        "Connections to the pods of " + names_of(failures.peers) + " fail",
                        fix_between_nodes(failures, node.vxlan)});
  return findings;
}

Findings explain(const PeerTest& peer, bool has_tunnel) {
  using enum Finding::Level;
  const std::string ip = print_ipv4(peer.ip);
  if (!peer.has_route)
    return {{"peers", error, "This machine has no route to " + ip,
             "connect the machines, or use addresses of a network that they share"}};
  if (peer.is_absent)
    return {{"peers", error, ip + " lies in a network of this machine, but no machine there has it",
             fmt::format("check that it runs; {}", overlap_fix)}};
  Findings findings;
  if (!peer.blocked_ports.empty()) findings.push_back(blocked(error, ip, peer.blocked_ports));
  if (!peer.blocked_ingress_ports.empty())
    findings.push_back(blocked(warning, ip, peer.blocked_ingress_ports));
  if (peer.behind_router && !has_tunnel)
    findings.push_back(
        {"peers", note, ip + " is behind a router, so its pods need `vxlan = true` on all nodes"});
  if (peer.mtu != 0)
    findings.push_back(
        {"mtu", note,
         fmt::format("The path to {} has an MTU of only {}; shoald adapts to it", ip, peer.mtu),
         mtu_fix("this machine's card", peer.mtu)});
  if (findings.empty()) findings.push_back({"peers", ok, ip + " is reachable"});
  return findings;
}

}  // namespace shoal::doctor
