#include "node/network/probe/probe.hpp"

#include <fcntl.h>
#include <linux/filter.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <net/if.h>
#include <netinet/tcp.h>
#include <sched.h>

#include <fstream>

#include "node/network/kernel/machine.hpp"
#include "node/network/kernel/netlink.hpp"

namespace shoal::network {
namespace {

constexpr uint32_t probe_gateway = 169u << 24 | 254u << 16 | 1u << 8 | 1u;
constexpr uint8_t node_side_mac[] = {2, 0, 169, 254, 1, 1};
constexpr uint16_t create_flags = NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL;

int open_own_namespace() {
  return open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
}

// Moves the calling thread back to its present network namespace at the end of a scope.
struct NamespaceReturn {
  ~NamespaceReturn() {
    SHOAL_CHECK(!own || !left || setns(own.get(), CLONE_NEWNET) == 0, "cannot leave the probe");
  }
  // With a negative `fd`, creates a namespace.
  Status leave_for(int fd) {
    left = own && (fd < 0 ? unshare(CLONE_NEWNET) : setns(fd, CLONE_NEWNET)) == 0;
    return outcome(left ? 0 : errno, "enter the network namespace of the probe");
  }
  const Fd own{open_own_namespace()};
  bool left = false;
};

int set_link_up(Netlink& netlink, uint32_t index) {
  netlink.begin(RTM_NEWLINK, NLM_F_ACK,
                ifinfomsg{.ifi_index = int(index), .ifi_flags = IFF_UP, .ifi_change = IFF_UP});
  return netlink.send();
}

int add_link_route(Netlink& netlink, Ipv4Range to, uint32_t index, uint32_t gateway) {
  auto* request =
      netlink.begin(RTM_NEWROUTE, create_flags,
                    rtmsg{.rtm_family = AF_INET,
                          .rtm_dst_len = to.bits,
                          .rtm_table = RT_TABLE_MAIN,
                          .rtm_protocol = RTPROT_BOOT,
                          .rtm_scope = uint8_t(gateway ? RT_SCOPE_UNIVERSE : RT_SCOPE_LINK),
                          .rtm_type = RTN_UNICAST,
                          .rtm_flags = gateway ? RTNH_F_ONLINK : 0u});
  mnl_attr_put_u32(request, RTA_DST, htonl(to.base));
  mnl_attr_put_u32(request, RTA_OIF, index);
  if (gateway) mnl_attr_put_u32(request, RTA_GATEWAY, htonl(gateway));
  return netlink.send();
}

Status add_node_side(int pod_namespace, uint32_t ip) {
  Netlink netlink(NETLINK_ROUTE);
  // The kernel removes the link of the previous process only after a delay.
  mnl_attr_put_strz(netlink.begin(RTM_DELLINK, NLM_F_ACK, ifinfomsg{}), IFLA_IFNAME, probe_device);
  netlink.send();
  auto* request = netlink.begin(RTM_NEWLINK, create_flags, ifinfomsg{});
  mnl_attr_put_strz(request, IFLA_IFNAME, probe_device);
  mnl_attr_put(request, IFLA_ADDRESS, sizeof node_side_mac, node_side_mac);
  auto* link = mnl_attr_nest_start(request, IFLA_LINKINFO);
  mnl_attr_put_strz(request, IFLA_INFO_KIND, "veth");
  auto* settings = mnl_attr_nest_start(request, IFLA_INFO_DATA);
  auto* peer = mnl_attr_nest_start(request, VETH_INFO_PEER);
  mnl_nlmsg_put_extra_header(request, sizeof(ifinfomsg));
  mnl_attr_put_strz(request, IFLA_IFNAME, "eth0");
  mnl_attr_put_u32(request, IFLA_NET_NS_FD, pod_namespace);
  for (auto* nest : {peer, settings, link}) mnl_attr_nest_end(request, nest);
  SHOAL_TRY(outcome(netlink.send(), "create the interface of the probe"));
  std::ofstream("/proc/sys/net/ipv6/conf/" + std::string(probe_device) + "/disable_ipv6") << 1;
  const uint32_t index = if_nametoindex(probe_device);
  SHOAL_TRY(outcome(set_link_up(netlink, index), "start the interface of the probe"));
  // The reverse path filter refuses packets at an interface without an address.
  SHOAL_TRY(add_address(index, probe_gateway, RT_SCOPE_LINK));
  return outcome(add_link_route(netlink, {ip, 32}, index, 0), "add the route to the probe");
}

Status add_pod_side(uint32_t ip) {
  Netlink netlink(NETLINK_ROUTE);
  const uint32_t index = if_nametoindex("eth0");
  SHOAL_TRY(outcome(set_link_up(netlink, index), "start the interface in the probe"));
  SHOAL_TRY(add_address(index, ip, RT_SCOPE_UNIVERSE));
  return outcome(add_link_route(netlink, {}, index, probe_gateway), "add the route in the probe");
}

// The socket sees only segments with SYN or RST. Its clients connect, but no connection is ever
// completed here, so nobody has to accept them and nobody can fill the queue.
Status answer_handshakes(int fd) {
  sock_filter code[] = {BPF_STMT(BPF_LD | BPF_B | BPF_ABS, 13),
                        BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, TH_SYN | TH_RST, 0, 1),
                        BPF_STMT(BPF_RET | BPF_K, UINT32_MAX), BPF_STMT(BPF_RET | BPF_K, 0)};
  const sock_fprog filter{std::size(code), code};
  const sockaddr_in any{.sin_family = AF_INET, .sin_port = htons(probe_port)};
  const bool listens = setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) == 0 &&
                       bind(fd, reinterpret_cast<const sockaddr*>(&any), sizeof any) == 0 &&
                       listen(fd, 256) == 0;
  return outcome(listens ? 0 : errno, "listen in the probe");
}

// The constructor must run inside the new namespace.
class NamespacePod final : public ProbePod {
 public:
  explicit NamespacePod(uint32_t ip) : ip_(ip) {}

  Status attach() const {
    SHOAL_TRY(add_node_side(namespace_.get(), ip_));
    NamespaceReturn back;
    SHOAL_TRY(back.leave_for(namespace_.get()));
    SHOAL_TRY(add_pod_side(ip_));
    return answer_handshakes(listener_.get());
  }

  bool is_connected() const override {
    const auto route = route_to(ip_);
    return route.ok() && route->card == if_nametoindex(probe_device);
  }

  Result<std::vector<int>> connect(const std::vector<Address>& targets,
                                   Duration timeout) const override {
    NamespaceReturn back;
    SHOAL_TRY(back.leave_for(namespace_.get()));
    return try_connections(targets, timeout);
  }

 private:
  const uint32_t ip_;
  const Fd namespace_{open_own_namespace()};
  const Fd listener_{socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
};

}  // namespace

Result<std::unique_ptr<ProbePod>> ProbePod::create(uint32_t ip) {
  std::unique_ptr<NamespacePod> pod;
  {
    NamespaceReturn back;
    SHOAL_TRY(back.leave_for(-1));
    pod = std::make_unique<NamespacePod>(ip);
  }
  SHOAL_TRY(pod->attach());
  return std::unique_ptr<ProbePod>(std::move(pod));
}

}  // namespace shoal::network
