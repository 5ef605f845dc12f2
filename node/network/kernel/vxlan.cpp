// The VXLAN device. The MAC address of each node's device follows from the node's IP address, so
// nodes do not have to publish or learn anything.

#include <linux/rtnetlink.h>
#include <net/if.h>

#include "node/network/kernel/netlink.hpp"

namespace shoal::network {
namespace {

constexpr uint32_t network_id = 115;

std::string mac_of(uint32_t ip) {
  return {2, char(network_id), char(ip >> 24), char(ip >> 16), char(ip >> 8), char(ip)};
}

nlmsghdr* begin_link(Netlink& netlink, uint16_t type, uint16_t flags = 0) {
  const unsigned up = type == RTM_NEWLINK ? IFF_UP : 0;
  auto* request =
      netlink.begin(type, NLM_F_ACK | flags, ifinfomsg{.ifi_flags = up, .ifi_change = up});
  mnl_attr_put_strz(request, IFLA_IFNAME, vxlan_device);
  return request;
}

void describe_device(nlmsghdr* request, uint32_t node_ip) {
  mnl_attr_put(request, IFLA_ADDRESS, 6, mac_of(node_ip).data());
  auto* link = mnl_attr_nest_start(request, IFLA_LINKINFO);
  mnl_attr_put_strz(request, IFLA_INFO_KIND, "vxlan");
  auto* settings = mnl_attr_nest_start(request, IFLA_INFO_DATA);
  mnl_attr_put_u32(request, IFLA_VXLAN_ID, network_id);
  mnl_attr_put_u32(request, IFLA_VXLAN_LOCAL, htonl(node_ip));
  mnl_attr_put_u16(request, IFLA_VXLAN_PORT, htons(vxlan_port));
  mnl_attr_put_u8(request, IFLA_VXLAN_LEARNING, 0);
  mnl_attr_nest_end(request, settings);
  mnl_attr_nest_end(request, link);
}

}  // namespace

Result<uint32_t> set_vxlan_device(const LocalNode& node, bool wanted) {
  Netlink netlink(NETLINK_ROUTE);
  std::string mac;  // stays empty if the device does not exist
  begin_link(netlink, RTM_GETLINK);
  netlink.send([&](const nlmsghdr* message) {
    mac = Payload::of(message, sizeof(ifinfomsg))[IFLA_ADDRESS].bytes;
  });
  const bool keep = wanted && mac == mac_of(node.ip);
  if (!mac.empty() && !keep) {
    begin_link(netlink, RTM_DELLINK);
    SHOAL_TRY(outcome(netlink.send(), "delete the VXLAN device"));
  }
  if (!wanted) return 0u;
  SHOAL_ASSIGN(const auto below, interface_with(node.ip));
  auto* request = begin_link(netlink, RTM_NEWLINK, NLM_F_CREATE);
  mnl_attr_put_u32(request, IFLA_MTU, below.mtu - vxlan_header_bytes);
  if (!keep) describe_device(request, node.ip);
  SHOAL_TRY(outcome(netlink.send(), "set up the VXLAN device"));
  const uint32_t index = if_nametoindex(vxlan_device);
  // The node uses this address for pods of other nodes, so that they answer through the tunnel.
  SHOAL_TRY(add_address(index, node.pod_range.base, RT_SCOPE_UNIVERSE));
  return index;
}

Status change_vxlan_peer(Netlink& netlink, bool add, uint32_t device, uint32_t ip) {
  // The first entry maps the gateway to a MAC address, the second maps that to the tunnel's end.
  for (const uint8_t family : {AF_INET, AF_BRIDGE}) {
    const ndmsg header{.ndm_family = family,
                       .ndm_ifindex = int(device),
                       .ndm_state = NUD_PERMANENT,
                       .ndm_flags = uint8_t(family == AF_BRIDGE ? NTF_SELF : 0)};
    auto* request =
        add ? netlink.begin(RTM_NEWNEIGH, NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE, header)
            : netlink.begin(RTM_DELNEIGH, NLM_F_ACK, header);
    mnl_attr_put_u32(request, NDA_DST, htonl(ip));
    mnl_attr_put(request, NDA_LLADDR, 6, mac_of(ip).data());
    SHOAL_TRY(outcome(netlink.send(), "change the VXLAN peer " + print_ipv4(ip)));
  }
  return {};
}

}  // namespace shoal::network
