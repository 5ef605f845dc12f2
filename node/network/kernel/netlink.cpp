// Routes, addresses and connection tracking.

#include <ifaddrs.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/rtnetlink.h>
#include <net/if.h>

#include <algorithm>
#include <fstream>

#include "node/network/kernel/netlink.hpp"

namespace shoal::network {
namespace {

constexpr int dump_attempts_max = 20;

// A route that an administrator has added for the same range takes precedence.
constexpr uint32_t route_metric = 1150;

Status change_route(Netlink& netlink, bool add, const Route& route, uint32_t node_ip,
                    uint8_t table) {
  if (route.tunnel && add) SHOAL_TRY(change_vxlan_peer(netlink, true, route.tunnel, route.gateway));
  if (route.tunnel && !add) (void)change_vxlan_peer(netlink, false, route.tunnel, route.gateway);
  const bool on_link = !route.gateway && !route.unreachable;
  const rtmsg header{.rtm_family = AF_INET,
                     .rtm_dst_len = route.destination.bits,
                     .rtm_table = table,
                     .rtm_protocol = route_protocol,
                     .rtm_scope = uint8_t(on_link ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE),
                     .rtm_type = uint8_t(route.unreachable ? RTN_UNREACHABLE : RTN_UNICAST),
                     .rtm_flags = route.tunnel ? RTNH_F_ONLINK : 0u};
  auto* request =
      add ? netlink.begin(RTM_NEWROUTE, NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE, header)
          : netlink.begin(RTM_DELROUTE, NLM_F_ACK, header);
  mnl_attr_put_u32(request, RTA_DST, htonl(route.destination.base));
  mnl_attr_put_u32(request, RTA_PRIORITY, route_metric);
  if (route.gateway) mnl_attr_put_u32(request, RTA_GATEWAY, htonl(route.gateway));
  if (route.tunnel) mnl_attr_put_u32(request, RTA_OIF, route.tunnel);
  if (add && route.mtu > 0u) {
    auto* metrics = mnl_attr_nest_start(request, RTA_METRICS);
    mnl_attr_put_u32(request, RTAX_MTU, *route.mtu);
    mnl_attr_nest_end(request, metrics);
  }
  if (route.device) {
    mnl_attr_put_u32(request, RTA_OIF, route.device);
    mnl_attr_put_u32(request, RTA_PREFSRC, htonl(route.source));
  } else if (add && on_link) {
    SHOAL_ASSIGN(const auto interface, interface_with(node_ip));
    mnl_attr_put_u32(request, RTA_OIF, interface.index);
  }
  const int error = netlink.send();
  if (error == ENETUNREACH)
    return {Code::unavailable, "the node at " + print_ipv4(route.gateway) +
                                   " is not on a network of this node. Its pods can only be "
                                   "reached with --vxlan, or if your routers forward " +
                                   route.destination.to_string() + " to it"};
  return outcome(error == EEXIST ? 0 : error, std::string(add ? "add" : "delete") +
                                                  " the route to " + route.destination.to_string());
}

Address address_in(Payload tuple, uint16_t ip, uint16_t port) {
  return {tuple[CTA_TUPLE_IP][ip].big_endian(),
          static_cast<uint16_t>(tuple[CTA_TUPLE_PROTO][port].big_endian())};
}

}  // namespace

int Netlink::exchange(std::string_view request, Visit visit) {
  if (!socket_) return EBADF;
  if (mnl_socket_sendto(socket_.get(), request.data(), request.size()) < 0) return errno;
  const mnl_cb_t callback = [](const nlmsghdr* message, void* function) {
    (*static_cast<Visit*>(function))(message);
    return MNL_CB_OK;
  };
  for (;;) {
    const ssize_t size = mnl_socket_recvfrom(socket_.get(), buffer_, sizeof buffer_);
    const int result = size < 0 ? MNL_CB_ERROR : mnl_cb_run(buffer_, size, 0, 0, callback, &visit);
    if (result != MNL_CB_OK) return result == MNL_CB_STOP ? 0 : errno;
  }
}

int Netlink::send(const Visit& visit) {
  const std::string request(buffer_, request_->nlmsg_len);
  // A dump of connections is never interrupted, and may be too large to keep.
  if ((request_->nlmsg_flags & NLM_F_DUMP) != NLM_F_DUMP ||
      NFNL_SUBSYS_ID(request_->nlmsg_type) == NFNL_SUBSYS_CTNETLINK)
    return exchange(request, visit);
  for (int attempt = 0; attempt < dump_attempts_max; ++attempt) {
    std::vector<std::string> messages;
    const int error = exchange(request, [&](const nlmsghdr* message) {
      messages.emplace_back(reinterpret_cast<const char*>(message),
                            NLMSG_ALIGN(message->nlmsg_len));
    });
    if (error != EINTR) {
      for (const auto& message : messages) visit(reinterpret_cast<const nlmsghdr*>(message.data()));
      return error;
    }
    // The rest of this dump must not answer the next request.
    while (recv(mnl_socket_get_fd(socket_.get()), buffer_, sizeof buffer_, MSG_DONTWAIT) > 0)
      continue;
  }
  return EINTR;
}

Result<Interface> interface_with(uint32_t ip) {
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) return outcome(errno, "list interfaces");
  Interface found;
  for (const auto* at = all; at; at = at->ifa_next)
    if (at->ifa_addr && at->ifa_addr->sa_family == AF_INET &&
        reinterpret_cast<const sockaddr_in*>(at->ifa_addr)->sin_addr.s_addr == htonl(ip))
      found.index = if_nametoindex(at->ifa_name);
  freeifaddrs(all);
  if (!found.index)
    return Status(Code::not_found, "no interface has the address " + print_ipv4(ip));
  Netlink netlink(NETLINK_ROUTE);
  netlink.begin(RTM_GETLINK, NLM_F_ACK, ifinfomsg{.ifi_index = int(found.index)});
  const int error = netlink.send([&](const nlmsghdr* message) {
    const auto link = Payload::of(message, sizeof(ifinfomsg));
    found.mtu = link[IFLA_MTU].native();
    found.mac = link[IFLA_ADDRESS].bytes;
  });
  SHOAL_TRY(outcome(error, "read the interface of " + print_ipv4(ip)));
  return found;
}

Result<PodRoutes> pod_routes(const Ipv4Range& pod_range) {
  Netlink netlink(NETLINK_ROUTE);
  PodRoutes interfaces;
  netlink.begin(RTM_GETROUTE, NLM_F_DUMP, rtmsg{.rtm_family = AF_INET});
  const int error = netlink.send([&](const nlmsghdr* message) {
    const auto* header = static_cast<const rtmsg*>(mnl_nlmsg_get_payload(message));
    const auto route = Payload::of(message, sizeof(rtmsg));
    const uint32_t to = route[RTA_DST].big_endian();
    if (header->rtm_table != RT_TABLE_MAIN || !contains(pod_range, to)) return;
    if (header->rtm_dst_len == 32)
      interfaces.by_address[to] = route[RTA_OIF].native();
    else if (header->rtm_dst_len >= pod_range.bits && header->rtm_scope == RT_SCOPE_LINK)
      interfaces.bridge = route[RTA_OIF].native();
  });
  SHOAL_TRY(outcome(error, "list routes"));
  return interfaces;
}

Status set_routes(std::span<const Route> wanted, uint32_t node_ip, uint8_t table) {
  Netlink netlink(NETLINK_ROUTE);
  std::vector<Route> present;
  netlink.begin(RTM_GETROUTE, NLM_F_DUMP, rtmsg{.rtm_family = AF_INET});
  const int error = netlink.send([&](const nlmsghdr* message) {
    const auto* header = static_cast<const rtmsg*>(mnl_nlmsg_get_payload(message));
    if (header->rtm_protocol != route_protocol || header->rtm_table != table) return;
    const auto route = Payload::of(message, sizeof(rtmsg));
    present.push_back({{route[RTA_DST].big_endian(), header->rtm_dst_len},
                       route[RTA_GATEWAY].big_endian(),
                       header->rtm_flags & RTNH_F_ONLINK ? route[RTA_OIF].native() : 0,
                       header->rtm_type == RTN_UNREACHABLE,
                       route[RTA_METRICS][RTAX_MTU].native(),
                       table == main_table ? 0 : route[RTA_OIF].native(),
                       route[RTA_PREFSRC].big_endian()});
  });
  SHOAL_TRY(outcome(error, "list routes"));
  Status first;
  auto change = [&](bool add, const Route& route) {
    if (Status status = change_route(netlink, add, route, node_ip, table); first.ok())
      first = status;
  };
  for (const auto& route : present)
    if (std::ranges::none_of(wanted, [&](const Route& each) { return each.leads_like(route); }))
      change(false, route);
  for (const auto& route : wanted) {
    const auto is_current = [&](const Route& each) {
      return each.leads_like(route) && (!route.mtu || each.mtu == route.mtu);
    };
    if (std::ranges::none_of(present, is_current)) change(true, route);
  }
  return first;
}

Status add_loopback_address(uint32_t ip) {
  // With this scope, the kernel never chooses it as the source of connections to other machines.
  return add_address(if_nametoindex("lo"), ip, RT_SCOPE_HOST);
}

Status add_address(uint32_t interface, uint32_t ip, uint8_t scope) {
  Netlink netlink(NETLINK_ROUTE);
  const ifaddrmsg header{
      .ifa_family = AF_INET, .ifa_prefixlen = 32, .ifa_scope = scope, .ifa_index = interface};
  mnl_attr_put_u32(netlink.begin(RTM_NEWADDR, NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL, header),
                   IFA_LOCAL, htonl(ip));
  const int error = netlink.send();
  return outcome(error == EEXIST ? 0 : error, "add the address " + print_ipv4(ip));
}

static Status enable_setting(const char* path, const std::string& action) {
  if (std::ifstream(path).get() == '1') return {};
  const bool written = std::ofstream(path).put('1').flush().good();
  return outcome(written ? 0 : errno, action);
}

Status enable_forwarding() {
  return enable_setting("/proc/sys/net/ipv4/ip_forward", "set net.ipv4.ip_forward");
}

Status enable_bridge_filter() {
  return enable_setting("/proc/sys/net/bridge/bridge-nf-call-iptables",
                        "apply policies between pods on a bridge (run `modprobe br_netfilter`)");
}

bool kernel_has_ipv6() {
  return access("/proc/sys/net/ipv6", F_OK) == 0;
}

bool has_rules(const Table& table, const std::string& chain) {
  const uint8_t family = table.family() == Table::Family::ip ? AF_INET : AF_INET6;
  Netlink netlink(NETLINK_NETFILTER);
  auto* request =
      netlink.begin(NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETRULE, NLM_F_DUMP, nfgenmsg{family});
  mnl_attr_put_strz(request, NFTA_RULE_TABLE, table.name().c_str());
  mnl_attr_put_strz(request, NFTA_RULE_CHAIN, chain.c_str());
  bool found = false;
  // EINTR: a concurrent transaction has interrupted the listing.
  return netlink.send([&](const nlmsghdr*) { found = true; }) == EINTR || found;
}

Status delete_udp_flows(const std::function<bool(Address, Address)>& is_stale) {
  constexpr uint16_t conntrack = NFNL_SUBSYS_CTNETLINK << 8;
  const nfgenmsg header{.nfgen_family = AF_INET, .version = NFNETLINK_V0};
  Netlink netlink(NETLINK_NETFILTER);
  std::vector<std::string> stale;
  netlink.begin(conntrack | IPCTNL_MSG_CT_GET, NLM_F_DUMP, header);
  const int listed = netlink.send([&](const nlmsghdr* message) {
    const auto flow = Payload::of(message, sizeof header);
    const auto original = flow[CTA_TUPLE_ORIG];
    if (original[CTA_TUPLE_PROTO][CTA_PROTO_NUM].big_endian() == IPPROTO_UDP &&
        is_stale(address_in(original, CTA_IP_V4_DST, CTA_PROTO_DST_PORT),
                 address_in(flow[CTA_TUPLE_REPLY], CTA_IP_V4_SRC, CTA_PROTO_SRC_PORT)))
      stale.emplace_back(original.bytes);
  });
  SHOAL_TRY(outcome(listed, "list tracked connections"));
  for (const auto& tuple : stale) {
    mnl_attr_put(netlink.begin(conntrack | IPCTNL_MSG_CT_DELETE, NLM_F_ACK, header),
                 CTA_TUPLE_ORIG | NLA_F_NESTED, tuple.size(), tuple.data());
    const int error = netlink.send();
    SHOAL_TRY(outcome(error == ENOENT ? 0 : error, "delete a tracked connection"));
  }
  return {};
}

}  // namespace shoal::network
