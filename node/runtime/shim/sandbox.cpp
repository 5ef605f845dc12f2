#include "node/runtime/shim/sandbox.hpp"

#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/netlink.hpp"
#include "schema/base/fd.hpp"

namespace shoal::shim {
namespace {

bool child_can(int flags) {
  pid_t child = fork();
  if (child == 0) {
    bool able = unshare(flags) == 0 &&
                mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) == 0 &&
                mount("probe", "/tmp", "tmpfs", 0, nullptr) == 0;
    _exit(able ? 0 : 1);
  }
  int status = 1;
  return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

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
    if (address->sin_addr.s_addr != parse_ipv4(node_ip) && strcmp(at->ifa_name, "shoal-vxlan") != 0)
      continue;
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

// The kernel settings of this process's own namespaces.
bool set_sysctls(const runtime::Pairs& sysctls) {
  for (const auto& [name, value] : sysctls) {
    std::string path = "/proc/sys/" + name;
    std::replace(path.begin(), path.end(), '.', '/');
    if (!write_file(path, value)) return false;
  }
  return true;
}

struct Pipe {
  Fd in, out;
  Pipe() {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) == 0) {
      in.reset(ends[0]);
      out.reset(ends[1]);
    }
  }
};

bool send_byte(const Fd& fd, char byte) {
  return write(fd.get(), &byte, 1) == 1;
}
bool receive_byte(const Fd& fd, char& byte) {
  return read(fd.get(), &byte, 1) == 1;
}

[[noreturn]] void live_as_child(const runtime::SandboxSpec& spec, int flags, Pipe& up, Pipe& down) {
  up.in.reset();
  down.out.reset();
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  char go = 0;
  const std::string& host = spec.hostname.empty() ? spec.name : spec.hostname;
  if (unshare(flags) != 0)
    send_byte(up.out, char(errno));
  else if ((flags & CLONE_NEWUTS) &&
           sethostname(host.data(), std::min<size_t>(host.size(), 64)) != 0)
    send_byte(up.out, char(errno));
  else if (!set_sysctls(spec.sysctls))
    send_byte(up.out, char(errno));
  else
    send_byte(up.out, 0);
  if (!receive_byte(down.in, go)) _exit(1);
  send_byte(up.out, flags & CLONE_NEWNET ? char(make_pod_side(spec.ip)) : 0);
  _exit(0);
}

bool failed(std::string& error, const char* what, int number) {
  error = std::string(what) + ": " + strerror(number);
  return false;
}

// The parent's part, while the child waits in the new namespaces.
bool connect_child(const runtime::SandboxSpec& spec, int flags, pid_t child, Pipe& up, Pipe& down,
                   Sandbox& sandbox, std::string& error) {
  char reported = 0;
  if (!receive_byte(up.in, reported)) return failed(error, "namespaces", ECHILD);
  if (reported != 0)
    return failed(error, spec.sysctls.empty() ? "namespaces" : "namespaces or sysctls", reported);
  std::string base = "/proc/" + std::to_string(child) + "/ns/";
  auto keep = [&](Fd& fd, const char* name, int flag) {
    if (flags & flag) fd.reset(open((base + name).c_str(), O_RDONLY | O_CLOEXEC));
  };
  keep(sandbox.network, "net", CLONE_NEWNET);
  keep(sandbox.uts, "uts", CLONE_NEWUTS);
  keep(sandbox.ipc, "ipc", CLONE_NEWIPC);
  bool address = (flags & CLONE_NEWNET) && !spec.ip.empty();
  if (address) {
    Netlink netlink;
    std::string veth = veth_name(spec.uid);
    const uint32_t mtu = mtu_for_pods(spec.node_ip);
    int made = netlink.make_veth(veth, child, mtu);
    if (made == EEXIST && netlink.remove_link(veth) == 0)
      made = netlink.make_veth(veth, child, mtu);
    if (made != 0) return failed(error, "veth pair", made);
    sandbox.veth = veth;
  }
  if (!send_byte(down.out, 1) || !receive_byte(up.in, reported))
    return failed(error, "pod network", ECHILD);
  if (reported != 0) return failed(error, "pod network", reported);
  if (!address) return true;
  int routed = make_host_side(sandbox.veth, spec.ip, spec.node_ip);
  return routed == 0 || failed(error, "route to the pod", routed);
}

}  // namespace

Isolation probe_isolation() {
  constexpr int common = CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWUTS | CLONE_NEWIPC;
  if (geteuid() == 0 && child_can(common | CLONE_NEWNET)) return Isolation::root;
  if (child_can(common | CLONE_NEWUSER)) return Isolation::user;
  return Isolation::plain;
}

const char* isolation_name(Isolation isolation) {
  switch (isolation) {
    case Isolation::root:
      return "root";
    case Isolation::user:
      return "user";
    case Isolation::plain:
      return "plain";
  }
  return "plain";
}

bool parse_isolation(const std::string& name, Isolation& isolation) {
  for (Isolation each : {Isolation::root, Isolation::user, Isolation::plain})
    if (name == isolation_name(each)) {
      isolation = each;
      return true;
    }
  return false;
}

bool map_own_ids(int pid) {
  std::string proc = "/proc/" + std::to_string(pid);
  std::string uid = std::to_string(geteuid()), gid = std::to_string(getegid());
  write_file(proc + "/setgroups", "deny");
  return write_file(proc + "/uid_map", uid + " " + uid + " 1") &&
         write_file(proc + "/gid_map", gid + " " + gid + " 1");
}

bool make_sandbox(const runtime::SandboxSpec& spec, Sandbox& sandbox, std::string& error) {
  if (!spec.ip.empty() && parse_ipv4(spec.ip) == 0) {
    error = "not an IPv4 address: " + spec.ip;
    return false;
  }
  int flags = spec.host_network ? 0 : CLONE_NEWNET | CLONE_NEWUTS;
  if (!spec.host_ipc) flags |= CLONE_NEWIPC;
  Pipe up, down;
  pid_t child = fork();
  if (child == 0) live_as_child(spec, flags, up, down);
  if (child < 0) return failed(error, "fork", errno);
  up.out.reset();
  down.in.reset();
  bool made = connect_child(spec, flags, child, up, down, sandbox, error);
  down.out.reset();
  waitpid(child, nullptr, 0);
  if (!made) {
    remove_veth(sandbox);
    sandbox = Sandbox();
  }
  return made;
}

void remove_veth(const Sandbox& sandbox) {
  if (!sandbox.veth.empty()) Netlink().remove_link(sandbox.veth);
}

bool join(const Sandbox& sandbox) {
  for (const Fd* fd : {&sandbox.network, &sandbox.uts, &sandbox.ipc})
    if (*fd && setns(fd->get(), 0) != 0) return false;
  return true;
}

}  // namespace shoal::shim
