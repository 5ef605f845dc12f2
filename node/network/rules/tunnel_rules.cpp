#include "node/network/rules/tunnel_rules.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "schema/base/public_address.hpp"

namespace shoal::network {
namespace {

constexpr uint16_t ssh_port = 22;
// The path to a node is measured inside the tunnel, but its links must work before that.
constexpr int link_segment_bytes = 1200;

std::string set_of(const auto& elements) {
  return fmt::format("{{ {} }}", fmt::join(elements, ", "));
}

const std::string from_tunnel = fmt::format(R"(iifname "{}")", tunnel_device);
const std::string to_tunnel = fmt::format(R"(oifname "{}")", tunnel_device);
const std::string is_outside = fmt::format("meta mark & {:#x} != 0", outside_mark);
const std::string note_outside = fmt::format("ct mark set ct mark | {:#x}", outside_mark);
const std::string note_inside = fmt::format("ct mark set ct mark & {:#x}", ~outside_mark);

// These are sets in the syntax of nft.
struct Sets {
  std::string own_pods, all_pods;
  std::string inner;    // the addresses of pods and Services
  std::string trusted;  // private networks, and this node's pods
  std::string own_bypass, remote_bypass;
  std::string open_ports;  // that clients outside the cluster use
};

Sets sets_of(const LocalNode& node, const ClusterRanges& ranges) {
  std::set<std::string> pods{node.pod_range.to_string()};
  for (const auto& each : tunnel_nodes(node, ranges)) pods.insert(each.pods->to_string());
  std::set<std::string> inner = pods;
  for (const auto& range : ranges.services) inner.insert(range.to_string());
  std::set<std::string> trusted{node.pod_range.to_string()};
  trusted.insert(std::begin(private_ipv4_ranges), std::end(private_ipv4_ranges));

  const BypassPorts bypass = bypass_ports(node, ranges);
  std::set<uint16_t> open = bypass.own;
  open.insert(node.own_ports.begin(), node.own_ports.end());
  open.erase(node.kubelet_port);
  return {node.pod_range.to_string(), set_of(pods),          set_of(inner), set_of(trusted),
          set_of(bypass.own),         set_of(bypass.remote), set_of(open)};
}

// WireGuard checks the source of each packet in the tunnel. These rules refuse the addresses of the
// cluster on all other ways.
void add_incoming(const LocalNode& node, const Sets& sets, const std::string& card, Items& items) {
  items.hook("arrival", "type filter hook prerouting priority -310",
             {// Untracked packets are not translated, so no Service or hostPort can divert them.
              fmt::format("udp dport {} fib daddr type local notrack", tunnel_port),
              from_tunnel + " accept", "iif lo accept",
              fmt::format("ip saddr {} fib saddr . iif oif exists accept", sets.own_pods),
              fmt::format("ip saddr {} drop", sets.all_pods),
              fmt::format(R"(ip daddr {} iifname "{}" drop)", sets.inner, card),
              fmt::format("ip daddr {} ip saddr != {} drop", sets.inner, sets.trusted)});

  // Outside the tunnel, anybody can use the address of a node. It gets what a stranger would get.
  items.chain(
      "from-host",
      {"fib daddr type != local accept", fmt::format("udp dport {} accept", tunnel_port),
       fmt::format("tcp sport {} tcp flags & (syn | ack) != syn accept", sets.remote_bypass),
       fmt::format("tcp dport {} {} accept", sets.open_ports, note_outside), "drop"});
  std::vector<std::string> input{from_tunnel + " " + note_inside, from_tunnel + " accept",
                                 "iif lo accept", "ip saddr @hosts goto from-host"};
  if (node.kubelet_port != 0)
    input.push_back(
        fmt::format("tcp dport {} ip saddr != {} drop", node.kubelet_port, sets.trusted));
  items.hook("input", "type filter hook input priority -1", std::move(input));
}

void add_forwarding(const Sets& sets, Items& items) {
  // Another node gets no way into the networks of this machine.
  items.chain("from-tunnel", {fmt::format("ip daddr {} accept", sets.all_pods),
                              "ct direction reply accept", "ct status dnat accept", "drop"});
  items.hook("forward", "type filter hook forward priority -1",
             {from_tunnel + " goto from-tunnel",
              fmt::format("ip saddr @hosts ct status dnat {} accept", note_outside),
              "ip saddr @hosts drop", to_tunnel + " accept", is_outside + " accept",
              "ip daddr @hosts drop"});
}

// The routes into the tunnel disappear with its device. Packets must not take the default route.
void add_outgoing(const Sets& sets, Items& items) {
  const std::string mark_answers = fmt::format(
      "ct direction reply ct mark & {0:#x} != 0 meta mark set meta mark | {0:#x}", outside_mark);
  items.hook("mark-forwarded", "type filter hook prerouting priority -150", {mark_answers});
  items.hook("mark-own", "type route hook output priority -150", {mark_answers});
  items.hook("own-untracked", "type filter hook output priority -310",
             {fmt::format("udp sport {} notrack", tunnel_port)});

  const std::string limit_segments =
      fmt::format("tcp flags syn tcp option maxseg size set {}", link_segment_bytes);
  items.hook(
      "departure", "type filter hook postrouting priority 110",
      {to_tunnel + " accept", "oif lo accept", fmt::format("ip daddr {} accept", sets.own_pods),
       fmt::format("ip daddr {} drop", sets.all_pods),
       fmt::format("tcp dport {} {}", sets.remote_bypass, limit_segments),
       fmt::format("tcp sport {} {}", sets.own_bypass, limit_segments), "ip daddr != @hosts accept",
       is_outside + " accept", fmt::format("udp sport {} accept", tunnel_port),
       fmt::format("tcp dport {} accept", sets.remote_bypass),
       fmt::format("tcp sport {} accept", sets.own_bypass), "drop"});
}

}  // namespace

// A worker chooses its own port, so that port must not take anything out of the tunnel.
BypassPorts bypass_ports(const LocalNode& node, const ClusterRanges& ranges) {
  BypassPorts ports{{ssh_port, node.peer_port}, {ssh_port, node.peer_port}};
  for (const auto& each : ranges.nodes)
    if (each.pods && !each.is_worker) ports.remote.insert(each.peer_port);
  return ports;
}

std::vector<ClusterRanges::Node> tunnel_nodes(const LocalNode& node, const ClusterRanges& ranges) {
  auto others = ranges.nodes;
  std::erase_if(others,
                [&](const auto& each) { return !each.pods || each.pods == node.pod_range; });
  return others;
}

Items tunnel_rules(const LocalNode& node, const ClusterRanges& ranges, const std::string& card) {
  Items items;
  items.set("hosts", "type ipv4_addr");
  for (const auto& each : tunnel_nodes(node, ranges))
    if (each.ip != node.ip) items.element("hosts", print_ipv4(each.ip));

  const Sets sets = sets_of(node, ranges);
  add_incoming(node, sets, card, items);
  add_forwarding(sets, items);
  add_outgoing(sets, items);
  return items;
}

Items ipv6_tunnel_rules(const LocalNode& node) {
  Items items;
  if (node.kubelet_port != 0)
    items.hook(
        "input", "type filter hook input priority -1",
        {fmt::format("tcp dport {} iif != lo ip6 saddr != fc00::/7 drop", node.kubelet_port)});
  return items;
}

Items closed_tunnel_rules(const LocalNode& node) {
  Items items;
  items.hook("forward", "type filter hook forward priority -1",
             {fmt::format("ip saddr {0} ip daddr != {0} drop", node.pod_range.to_string())});
  return items;
}

}  // namespace shoal::network
