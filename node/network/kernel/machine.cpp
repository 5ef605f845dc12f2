#include "node/network/kernel/machine.hpp"

#include <linux/rtnetlink.h>
#include <net/if.h>

#include <algorithm>
#include <fstream>

#include "node/network/kernel/netlink.hpp"
#include "schema/base/files.hpp"

namespace shoal::network {
namespace {

Card card_in(const nlmsghdr* message) {
  const auto* header = static_cast<const ifinfomsg*>(mnl_nlmsg_get_payload(message));
  const auto link = Payload::of(message, sizeof(ifinfomsg));
  return {.name = link[IFLA_IFNAME].text(),
          .index = uint32_t(header->ifi_index),
          .mtu = link[IFLA_MTU].native(),
          .mac = std::string(link[IFLA_ADDRESS].bytes),
          .has_link = (header->ifi_flags & IFF_RUNNING) != 0,
          .is_bridge = link[IFLA_LINKINFO][IFLA_INFO_KIND].text() == "bridge",
          .is_port = link[IFLA_MASTER].native() != 0};
}

KernelRoute route_in(const nlmsghdr* message) {
  const auto* header = static_cast<const rtmsg*>(mnl_nlmsg_get_payload(message));
  const auto route = Payload::of(message, sizeof(rtmsg));
  return {{route[RTA_DST].big_endian(), header->rtm_dst_len},
          route[RTA_GATEWAY].big_endian(),
          route[RTA_OIF].native(),
          route[RTA_PREFSRC].big_endian()};
}

// Changes a setting if it is lower than `value`.
void raise_setting(const std::string& name, int64_t value) {
  const std::string path = "/proc/sys/net/" + name;
  if (int64_t present = 0; std::ifstream(path) >> present && present < value)
    std::ofstream(path) << value;
}

}  // namespace

Result<std::vector<Card>> list_cards() {
  Netlink netlink(NETLINK_ROUTE);
  std::vector<Card> cards;
  netlink.begin(RTM_GETLINK, NLM_F_DUMP, ifinfomsg{});
  const int listed = netlink.send([&](const nlmsghdr* link) { cards.push_back(card_in(link)); });
  SHOAL_TRY(outcome(listed, "list interfaces"));
  netlink.begin(RTM_GETADDR, NLM_F_DUMP, ifaddrmsg{.ifa_family = AF_INET});
  const int error = netlink.send([&](const nlmsghdr* message) {
    const auto* header = static_cast<const ifaddrmsg*>(mnl_nlmsg_get_payload(message));
    const uint32_t ip = Payload::of(message, sizeof(ifaddrmsg))[IFA_LOCAL].big_endian();
    Ipv4Range network{0, header->ifa_prefixlen};
    network.base = ip - static_cast<uint32_t>(ip % network.size());
    const auto card = std::ranges::find(cards, header->ifa_index, &Card::index);
    if (card != cards.end()) card->ips.push_back({ip, network});
  });
  SHOAL_TRY(outcome(error, "list addresses"));
  return cards;
}

Result<std::vector<KernelRoute>> list_foreign_routes() {
  Netlink netlink(NETLINK_ROUTE);
  std::vector<KernelRoute> routes;
  netlink.begin(RTM_GETROUTE, NLM_F_DUMP, rtmsg{.rtm_family = AF_INET});
  const int error = netlink.send([&](const nlmsghdr* message) {
    const auto* header = static_cast<const rtmsg*>(mnl_nlmsg_get_payload(message));
    if (header->rtm_type == RTN_UNICAST && header->rtm_protocol != route_protocol &&
        !(header->rtm_flags & RTM_F_CLONED))
      routes.push_back(route_in(message));
  });
  SHOAL_TRY(outcome(error, "list routes"));
  return routes;
}

Result<KernelRoute> route_to(uint32_t ip) {
  Netlink netlink(NETLINK_ROUTE);
  const rtmsg header{.rtm_family = AF_INET, .rtm_dst_len = 32};
  mnl_attr_put_u32(netlink.begin(RTM_GETROUTE, NLM_F_ACK, header), RTA_DST, htonl(ip));
  KernelRoute route;
  const int error = netlink.send([&](const nlmsghdr* message) { route = route_in(message); });
  SHOAL_TRY(outcome(error, "find a route to " + print_ipv4(ip)));
  return route;
}

uint32_t pod_mtu(const std::string& node_ip, uint32_t header_bytes) {
  const auto interface = interface_with(parse_ipv4(node_ip).value_or(0));
  if (!interface.ok() || interface->index == if_nametoindex("lo")) return 0;
  return interface->mtu - header_bytes;
}

void tune_kernel() {
  constexpr int64_t flows_per_cpu = 32768, flows_min = 131072;
  const int64_t flows = std::max<int64_t>(flows_per_cpu * sysconf(_SC_NPROCESSORS_ONLN), flows_min);
  raise_setting("netfilter/nf_conntrack_max", flows);
  raise_setting("netfilter/nf_conntrack_buckets", flows / 4);
  // A delayed segment would otherwise skip translation, and its receiver would send a reset.
  raise_setting("netfilter/nf_conntrack_tcp_be_liberal", 1);
  // A connection that one side has closed may wait long for the answer of the other.
  raise_setting("netfilter/nf_conntrack_tcp_timeout_close_wait", 3600);
  // Connections that began before the MTU of their path was measured must not hang.
  raise_setting("ipv4/tcp_mtu_probing", 1);
}

// The kernel applies the larger of the two settings: 1 is strict, and 2 is loose.
void loosen_reverse_path_filter(const std::string& card) {
  const auto is_strict = [](const std::string& name) {
    return read_file("/proc/sys/net/ipv4/conf/" + name + "/rp_filter") == "1\n";
  };
  if (is_strict("all") || is_strict(card)) raise_setting("ipv4/conf/" + card + "/rp_filter", 2);
}

}  // namespace shoal::network
