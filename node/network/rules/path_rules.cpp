#include "node/network/rules/path_rules.hpp"

#include <fmt/format.h>

namespace shoal::network {

Items path_rules(const LocalNode& node, const PathMtus& mtus) {
  constexpr uint32_t tcp_headers_bytes = 40;
  const std::string probe = print_ipv4(probe_ip_in(node.pod_range));
  Items items;
  items.hook("mirror", "type nat hook prerouting priority -111",
             {fmt::format(R"(iifname "{}" ip daddr {} dnat to {})", probe_device,
                          print_ipv4(probe_mirror_ip), probe)});
  items.hook("mirror-source", "type nat hook postrouting priority 99",
             {fmt::format("ip saddr {0} ip daddr {0} masquerade", probe)});

  std::map<uint32_t, std::string> nodes_by_mtu;
  for (const auto& [ip, mtu] : mtus)
    if (mtu != 0) nodes_by_mtu[mtu] += print_ipv4(ip) + ", ";
  if (nodes_by_mtu.empty()) return items;
  // Routes limit the traffic to other nodes' pods. These rules limit that of the nodes themselves.
  std::vector<std::string> rules;
  for (const auto& [mtu, nodes] : nodes_by_mtu)
    for (const char* field : {"saddr", "daddr"})
      rules.push_back(fmt::format("ip {} {{ {}}} tcp option maxseg size set {}", field, nodes,
                                  mtu - tcp_headers_bytes));
  items.chain("limit-segments", std::move(rules));
  for (const std::string hook : {"prerouting", "postrouting"})
    items.hook(hook, "type filter hook " + hook + " priority -150",
               {"tcp flags syn jump limit-segments"});
  return items;
}

}  // namespace shoal::network
