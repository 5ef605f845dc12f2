#include "node/network/api_address/rules/translation.hpp"

#include <fmt/format.h>

namespace shoal::network {

Items api_address_items(uint32_t address, const LocalNode& node, const std::vector<uint16_t>& ports,
                        bool serves) {
  const std::string to_node = " dnat to " + print_ipv4(node.ip);
  const std::string pods = node.pod_range.to_string();
  // A wrong address must not cut a machine off, so only packets that ARP has attracted are dropped.
  std::vector<std::string> rules = {"fib daddr type local return"};
  // The first translation of a connection is final, even if it changes nothing. These chains come
  // before those of Services and host ports, so no tenant can capture the address.
  if (!serves) {
    rules.push_back("ip saddr " + pods + " dnat to ip daddr");
    rules.push_back("fib saddr type local dnat to ip daddr");
  }
  for (const auto port : ports) rules.push_back(fmt::format("tcp dport {}{}", port, to_node));
  rules.push_back("icmp type echo-request" + to_node);
  rules.push_back("ip saddr != " + pods + " fib saddr type != local drop");
  Items items;
  items.chain("api-address", std::move(rules));
  for (const char* hook : {"prerouting", "output"})
    items.hook(hook, fmt::format("type nat hook {} priority -120", hook),
               {"ip daddr " + print_ipv4(address) + " goto api-address"});
  return items;
}

}  // namespace shoal::network
