#include "node/network/kernel/wireguard.hpp"

#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>
#include <net/if.h>

#include "node/network/kernel/netlink.hpp"

namespace shoal::network {
namespace {

// The kernel tries the rules in this order, and the main table later. A bypass jumps to the end.
constexpr uint32_t pods_priority = 11500, bypass_priority = 11501, hosts_priority = 11502,
                   end_priority = 11503;

struct RoutingRule {
  uint32_t priority = 0;
  // The conditions of a bypass. 0: any. A protocol matches only packets of this machine itself.
  uint8_t protocol = 0;
  uint16_t source_port = 0, destination_port = 0;
  uint32_t mark = 0;
  auto operator<=>(const RoutingRule&) const = default;
};

void put_port(nlmsghdr* request, uint16_t type, uint16_t port) {
  const fib_rule_port_range range{port, port};
  if (port != 0) mnl_attr_put(request, type, sizeof range, &range);
}

Status change_rule(Netlink& netlink, bool add, const RoutingRule& rule) {
  fib_rule_hdr header{.family = AF_INET, .action = FR_ACT_TO_TBL};
  if (rule.priority == pods_priority) header.table = tunnel_pods_table;
  if (rule.priority == hosts_priority) header.table = tunnel_hosts_table;
  if (rule.priority == bypass_priority) header.action = FR_ACT_GOTO;
  if (rule.priority == end_priority) header.action = FR_ACT_NOP;

  auto* request = add ? netlink.begin(RTM_NEWRULE, NLM_F_ACK | NLM_F_CREATE, header)
                      : netlink.begin(RTM_DELRULE, NLM_F_ACK, header);
  mnl_attr_put_u32(request, FRA_PRIORITY, rule.priority);
  mnl_attr_put_u8(request, FRA_PROTOCOL, route_protocol);
  if (header.action == FR_ACT_GOTO) mnl_attr_put_u32(request, FRA_GOTO, end_priority);
  if (rule.protocol != 0) {
    mnl_attr_put_strz(request, FRA_IIFNAME, "lo");
    mnl_attr_put_u8(request, FRA_IP_PROTO, rule.protocol);
  }
  put_port(request, FRA_SPORT_RANGE, rule.source_port);
  put_port(request, FRA_DPORT_RANGE, rule.destination_port);
  if (rule.mark != 0) {
    mnl_attr_put_u32(request, FRA_FWMARK, rule.mark);
    mnl_attr_put_u32(request, FRA_FWMASK, rule.mark);
  }
  return outcome(netlink.send(), std::string(add ? "add" : "delete") + " a routing rule");
}

// A range of one port has the same number in both halves.
uint16_t port_in(Payload range) {
  return static_cast<uint16_t>(range.native());
}

Result<std::set<RoutingRule>> list_own_rules(Netlink& netlink) {
  std::set<RoutingRule> rules;
  netlink.begin(RTM_GETRULE, NLM_F_DUMP, fib_rule_hdr{.family = AF_INET});
  const int error = netlink.send([&](const nlmsghdr* message) {
    const auto rule = Payload::of(message, sizeof(fib_rule_hdr));
    if (rule[FRA_PROTOCOL].big_endian() != route_protocol) return;
    rules.insert({rule[FRA_PRIORITY].native(), uint8_t(rule[FRA_IP_PROTO].big_endian()),
                  port_in(rule[FRA_SPORT_RANGE]), port_in(rule[FRA_DPORT_RANGE]),
                  rule[FRA_FWMARK].native()});
  });
  SHOAL_TRY(outcome(error, "list routing rules"));
  return rules;
}

}  // namespace

Result<bool> create_kernel_tunnel() {
  Netlink netlink(NETLINK_ROUTE);
  auto* request = netlink.begin(RTM_NEWLINK, NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL, ifinfomsg{});
  mnl_attr_put_strz(request, IFLA_IFNAME, tunnel_device);
  auto* link = mnl_attr_nest_start(request, IFLA_LINKINFO);
  mnl_attr_put_strz(request, IFLA_INFO_KIND, "wireguard");
  mnl_attr_nest_end(request, link);
  const int error = netlink.send();
  if (error == EOPNOTSUPP) return false;
  SHOAL_TRY(outcome(error, "create the WireGuard device"));
  return true;
}

Result<uint32_t> set_up_tunnel(uint32_t mtu, uint32_t ip) {
  Netlink netlink(NETLINK_ROUTE);
  auto* request =
      netlink.begin(RTM_NEWLINK, NLM_F_ACK, ifinfomsg{.ifi_flags = IFF_UP, .ifi_change = IFF_UP});
  mnl_attr_put_strz(request, IFLA_IFNAME, tunnel_device);
  mnl_attr_put_u32(request, IFLA_MTU, mtu);
  SHOAL_TRY(outcome(netlink.send(), "set up the WireGuard device"));
  const uint32_t index = if_nametoindex(tunnel_device);
  SHOAL_TRY(add_address(index, ip, RT_SCOPE_UNIVERSE));
  return index;
}

Status set_tunnel_routing(const BypassPorts& bypass) {
  std::set<RoutingRule> wanted{{pods_priority},
                               {bypass_priority, IPPROTO_UDP, tunnel_port},
                               {.priority = bypass_priority, .mark = outside_mark},
                               {hosts_priority},
                               {end_priority}};
  for (const uint16_t port : bypass.own) wanted.insert({bypass_priority, IPPROTO_TCP, port});
  for (const uint16_t port : bypass.remote) wanted.insert({bypass_priority, IPPROTO_TCP, 0, port});

  Netlink netlink(NETLINK_ROUTE);
  SHOAL_ASSIGN(const auto present, list_own_rules(netlink));
  // A jump has no effect until its target exists, and the links must never enter the tunnel.
  if (!present.contains({end_priority})) SHOAL_TRY(change_rule(netlink, true, {end_priority}));
  for (const RoutingRule& rule : wanted)
    if (!present.contains(rule) && rule.priority != end_priority)
      SHOAL_TRY(change_rule(netlink, true, rule));
  for (const RoutingRule& rule : present)
    if (!wanted.contains(rule)) SHOAL_TRY(change_rule(netlink, false, rule));
  return {};
}

}  // namespace shoal::network
