#include "node/network/firewall/rules/marks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/network/firewall/rules/filter.hpp"

namespace shoal::network {

Items admit_marks(const LocalNode& node, const ClusterRanges& ranges,
                  const std::set<uint16_t>& health_ports) {
  std::set<std::string> pod_ranges{node.pod_range.to_string()}, node_ips{print_ipv4(node.ip)};
  for (const auto& each : ranges.nodes) {
    if (!each.pods) continue;
    pod_ranges.insert(each.pods->to_string());
    node_ips.insert(print_ipv4(each.ip));
  }
  const std::string pods = fmt::format("{{ {} }}", fmt::join(pod_ranges, ", "));
  const std::string nodes = fmt::format("{{ {} }}", fmt::join(node_ips, ", "));
  const std::string own_pods = node.pod_range.to_string(), known = "ct state established,related";
  const std::string echo = " icmp type { echo-request, echo-reply }";

  std::vector<std::string> forward{known, "ip saddr " + own_pods,
                                   "ip daddr " + own_pods + " ip saddr " + pods,
                                   "ip daddr " + own_pods + " ip saddr " + nodes,
                                   // Services and host ports
                                   "ct status dnat ip daddr " + pods, "meta mark & 0x4000 != 0"};
  std::vector<std::string> input{"ip saddr " + pods + " " + known, "ip saddr " + nodes + echo,
                                 fmt::format("ip daddr {} meta l4proto {{ tcp, udp }} th dport {}",
                                             print_ipv4(node.dns_ip), dns_port)};
  std::vector<std::string> output{"ip daddr " + pods, "ip daddr " + nodes + echo};
  if (!node.own_ports.empty())
    input.push_back(
        fmt::format("ip saddr {} tcp dport {{ {} }}", pods,
                    fmt::join(std::set(node.own_ports.begin(), node.own_ports.end()), ", ")));
  if (!health_ports.empty())
    input.push_back(fmt::format("tcp dport {{ {} }}", fmt::join(health_ports, ", ")));
  if (node.vxlan) {
    input.push_back(fmt::format("ip saddr {} udp dport {}", nodes, vxlan_port));
    output.push_back(fmt::format("ip daddr {} udp dport {}", nodes, vxlan_port));
  }

  Items items;
  items.chain("admit", {fmt::format("meta mark set meta mark | {:#x}", admit_mark)});
  // Outgoing packets are marked after the address of a Service has been translated.
  for (const auto& [hook, priority, matches] :
       {std::tuple("forward", -400, &forward), {"input", -400, &input}, {"output", -99, &output}}) {
    // A packet inherits the mark of the packet that carried it through the tunnel.
    std::vector<std::string> rules{fmt::format("meta mark set meta mark & {:#x}", ~admit_mark)};
    for (const auto& match : *matches) rules.push_back(match + " goto admit");
    items.hook(hook, fmt::format("type filter hook {} priority {}", hook, priority), rules);
  }
  return items;
}

}  // namespace shoal::network
