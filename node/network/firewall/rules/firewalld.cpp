#include "node/network/firewall/rules/firewalld.hpp"

#include <fmt/format.h>

#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::network {
namespace {

std::string accepting(const std::string& match) {
  return R"(rule family="ipv4" )" + match + " accept";
}

std::string port_match(const auto& port, std::string_view protocol) {
  return fmt::format(R"(port port="{}" protocol="{}")", port, protocol);
}

}  // namespace

FirewalldEntries firewalld_entries(const LocalNode& node, const ClusterRanges& ranges,
                                   const std::set<uint16_t>& health_ports, bool has_pool) {
  FirewalldEntries entries{{node.pod_range.to_string()}, {print_ipv4(node.ip)}};
  for (const auto& each : ranges.nodes) {
    if (!each.pods) continue;
    entries.pods.insert(each.pods->to_string());
    entries.nodes.insert(print_ipv4(each.ip));
  }
  const std::string from_pods = R"(source ipset="shoal-pods" )";
  const std::string from_nodes = R"(source ipset="shoal-nodes" )";
  const std::string own_pods = fmt::format(R"(address="{}")", node.pod_range.to_string());
  entries.forward = {accepting("source " + own_pods),
                     accepting(from_pods + "destination " + own_pods),
                     accepting(from_nodes + "destination " + own_pods)};

  const std::string to_dns = fmt::format(R"(destination address="{}" )", print_ipv4(node.dns_ip));
  entries.input = {accepting(from_nodes + R"(icmp-type name="echo-request")"),
                   accepting(to_dns + port_match(dns_port, "tcp")),
                   accepting(to_dns + port_match(dns_port, "udp"))};
  for (const auto port : node.own_ports)
    entries.input.insert(accepting(from_pods + port_match(port, "tcp")));
  for (const auto port : health_ports) entries.input.insert(accepting(port_match(port, "tcp")));
  if (has_pool) {
    const auto disks = fmt::format("{}-{}", replicated::disk_port_min, replicated::disk_port_max);
    entries.input.insert(accepting(from_nodes + port_match(replicated::monitor_port, "tcp")));
    entries.input.insert(accepting(from_nodes + port_match(disks, "tcp")));
  }
  if (node.encrypt || ranges.encrypted) {
    entries.input.insert(accepting(port_match(tunnel_port, "udp")));
    entries.forward.insert(accepting(from_pods + R"(destination ipset="shoal-pods")"));
    if (node.kubelet_port != 0)
      entries.input.insert(accepting(from_nodes + port_match(node.kubelet_port, "tcp")));
  } else if (node.vxlan) {
    entries.input.insert(accepting(from_nodes + port_match(vxlan_port, "udp")));
  }
  return entries;
}

bool is_locked_firewalld(const Filter& filter) {
  return filter.locked && filter.table == "inet firewalld";
}

bool has_shoal_policies(const Filter& filter) {
  return filter.chains.contains("filter_IN_policy_shoal-input");
}

}  // namespace shoal::network
