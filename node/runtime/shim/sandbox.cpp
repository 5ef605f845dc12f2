#include "node/runtime/shim/sandbox.hpp"

#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sched.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/netlink.hpp"
#include "schema/base/fd.hpp"

namespace shoal::shim {
namespace {

constexpr const char* gateway_text = "169.254.1.1";  // the same for all pods; see make_host_side

// Returns a name of at most 15 bytes, which is unique among the pods of this node.
std::string veth_name(const std::string& uid) {
  uint64_t hash = 14695981039346656037u;
  for (unsigned char c : uid) hash = (hash ^ c) * 1099511628211u;
  std::string name = "vh";
  for (int i = 0; i < 12; ++i, hash >>= 4) name += "0123456789abcdef"[hash & 15];
  return name;
}

// Pods must not send larger packets than the node's interface and its tunnel can carry.
uint32_t mtu_for_pods(const std::string& node_ip) {
  int mtu = 1500;
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) return mtu;
  const Fd fd(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  for (const ifaddrs* at = all; at; at = at->ifa_next) {
    const auto* address = reinterpret_cast<const sockaddr_in*>(at->ifa_addr);
    if (!address || address->sin_family != AF_INET) continue;
    const bool is_tunnel =
        strcmp(at->ifa_name, "shoal-vxlan") == 0 || strcmp(at->ifa_name, "shoal-wg") == 0;
    if (address->sin_addr.s_addr != parse_ipv4(node_ip) && !is_tunnel) continue;
    ifreq request{};
    strncpy(request.ifr_name, at->ifa_name, IFNAMSIZ - 1);
    if (ioctl(fd.get(), SIOCGIFMTU, &request) == 0) mtu = std::min(mtu, request.ifr_mtu);
  }
  freeifaddrs(all);
  return mtu;
}

// Runs in the pod's network namespace. The pod has its own address and sends everything else to the
// gateway.
int make_pod_side(const std::string& ip) {
  Netlink netlink;
  uint32_t gateway = parse_ipv4(gateway_text);
  int error = netlink.set_up("lo");
  if (error != 0 || ip.empty()) return error;
  error = netlink.add_address("eth0", parse_ipv4(ip), 32);
  if (error == 0) error = netlink.set_up("eth0");
  if (error == 0) error = netlink.add_route("eth0", gateway, 32, 0, 0);
  if (error == 0) error = netlink.add_route("eth0", 0, 0, gateway, 0);
  return error;
}

// A point-to-point link. Without a bridge, packets do not pass through bridge netfilter. The node
// has one route for each pod.
int make_host_side(const std::string& veth, const std::string& ip, const std::string& node_ip) {
  // Otherwise, a pod could announce itself as the node's IPv6 router. The kernel may lack IPv6.
  write_file("/proc/sys/net/ipv6/conf/" + veth + "/disable_ipv6", "1");
  Netlink netlink;
  int error = netlink.set_up(veth);
  if (error == 0) error = netlink.add_address(veth, parse_ipv4(gateway_text), 32);
  if (error == 0) error = netlink.add_route(veth, parse_ipv4(ip), 32, 0, parse_ipv4(node_ip));
  // The kernel deletes that route if the node loses its address, even for a moment.
  constexpr uint32_t fallback_metric = 1;
  if (error == 0) error = netlink.add_route(veth, parse_ipv4(ip), 32, 0, 0, fallback_metric);
  return error;
}

Fd open_own_network() {
  return Fd(open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC));
}

// Moves the shim into a network namespace. It must not go on in the wrong one.
void enter(const Fd& network) {
  if (setns(network.get(), CLONE_NEWNET) != 0) _exit(1);
}

int make_link(const runtime::SandboxSpec& spec, Sandbox& sandbox) {
  Netlink netlink;
  sandbox.veth = veth_name(spec.uid);
  netlink.remove_link(sandbox.veth);  // an earlier shim of the pod may have left it
  return netlink.make_veth(sandbox.veth, sandbox.network, mtu_for_pods(spec.node_ip));
}

}  // namespace

bool make_sandbox(const runtime::SandboxSpec& spec, Sandbox& sandbox, std::string& error) {
  const auto failed = [&](const std::string& step, int number) {
    error = step + ": " + strerror(number);
    remove_veth(sandbox);
    sandbox = Sandbox();
    return false;
  };
  const bool has_address = !spec.ip.empty();
  if (has_address && parse_ipv4(spec.ip) == 0) return failed("address " + spec.ip, EINVAL);

  const Fd node = open_own_network();
  if (!node || unshare(CLONE_NEWNET) != 0) return failed("network namespace", errno);
  sandbox.network = open_own_network();
  enter(node);

  const int link_error = has_address ? make_link(spec, sandbox) : 0;
  if (link_error != 0) return failed("veth pair", link_error);

  enter(sandbox.network);
  const int pod_error = make_pod_side(spec.ip);
  enter(node);
  if (pod_error != 0) return failed("pod network", pod_error);

  const int route_error = has_address ? make_host_side(sandbox.veth, spec.ip, spec.node_ip) : 0;
  return route_error == 0 || failed("route to the pod", route_error);
}

void remove_veth(const Sandbox& sandbox) {
  if (!sandbox.veth.empty()) Netlink().remove_link(sandbox.veth);
}

}  // namespace shoal::shim
