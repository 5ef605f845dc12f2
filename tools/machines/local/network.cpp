#include "tools/machines/local/network.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "schema/base/ipv4.hpp"
#include "tools/machines/local/processes.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::local {
namespace {

Status ip_batch(const std::string& network_namespace, const std::string& lines) {
  std::vector<std::string> command = {"ip"};
  if (!network_namespace.empty()) {
    command.insert(command.end(), {"-n", network_namespace});
  }
  command.insert(command.end(), {"-batch", "-"});
  return run(command, lines).status();
}

std::string namespace_file(const std::string& name) {
  return "/run/netns/" + name;
}

std::string switch_lines(const ClusterPlan& plan) {
  std::string lines = "link set lo up\nlink add br0 type bridge\n";
  lines += fmt::format("addr add {} dev br0\nlink set br0 up\n", plan.switch_address);
  for (const auto& node : plan.nodes) {
    lines += fmt::format(
        "link add p{0} type veth peer name eth0 netns {1}\n"
        "link set p{0} master br0 up\n",
        node.number, node.network_namespace);
    lines += fmt::format("route add {} via {}\n", node.pod_cidr, node.address);
  }
  return lines;
}

std::string node_lines(const NodePlan& node) {
  std::string lines = "link set lo up\n";
  lines += fmt::format("addr add {}/24 dev eth0\nlink set eth0 up\n", node.address);
  return lines;
}

Status write_sysctl(const std::string& name, const std::string& value) {
  std::string path = "/proc/sys/net/ipv4/" + name;
  std::ofstream out(path);
  out << value << std::flush;
  return out.good() ? Status() : errno_status(path);
}

}  // namespace

bool network_exists(const std::string& name) {
  return std::filesystem::exists(namespace_file(name));
}

Status make_networks(const ClusterPlan& plan) {
  std::string names = fmt::format("netns add {}\n", plan.network_namespace);
  for (const auto& node : plan.nodes)
    names += fmt::format("netns add {}\n", node.network_namespace);
  SHOAL_TRY(ip_batch("", names));
  SHOAL_TRY(ip_batch(plan.network_namespace, switch_lines(plan)));
  for (const auto& node : plan.nodes) {
    SHOAL_TRY(ip_batch(node.network_namespace, node_lines(node)));
  }
  return {};
}

Status remove_networks(const ClusterPlan& plan) {
  std::vector<std::string> names = {plan.network_namespace};
  for (const auto& node : plan.nodes) names.push_back(node.network_namespace);
  Status first;
  for (const auto& name : names) {
    if (!network_exists(name)) continue;
    Status status = run({"ip", "netns", "del", name}).status();
    if (first.ok()) first = status;
  }
  return first;
}

Status enter_network(const std::string& name) {
  const Fd fd(open(namespace_file(name).c_str(), O_RDONLY | O_CLOEXEC));
  if (fd && setns(fd.get(), CLONE_NEWNET) == 0) return {};
  return errno_status("network namespace " + name);
}

Status prepare_node_view() {
  if (unshare(CLONE_NEWNS) != 0) return errno_status("a mount namespace");
  if (mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) {
    return errno_status("making mounts private");
  }
  if (mount("shoal", "/run/netns", "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, "mode=755") != 0) {
    return errno_status("an own /run/netns");
  }
  // Pods get copies of this mount namespace. With shared propagation they also see network
  // namespaces that are created later.
  mount("none", "/run/netns", nullptr, MS_SHARED, nullptr);
  // Each node has a control socket of the same name there.
  mkdir("/run/wireguard", 0755);
  mount("shoal", "/run/wireguard", "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, "mode=755");
  SHOAL_TRY(write_sysctl("ip_forward", "1"));
  SHOAL_TRY(write_sysctl("conf/all/rp_filter", "0"));
  return write_sysctl("conf/all/route_localnet", "1");
}

bool has_specific_route(const std::string& table, uint32_t address) {
  std::istringstream lines(table);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    std::string other;
    uint32_t destination = 0, mask = 0;  // in network byte order
    fields >> std::hex >> other >> destination >> other >> other >> other >> other >> other >> mask;
    if (fields && mask != 0 && (htonl(address) & mask) == destination) return true;
  }
  return false;
}

Status check_route(const std::string& host) {
  const auto address = parse_ipv4(host);
  if (!address || !is_namespace_address(*address)) return {};
  SHOAL_ASSIGN(const auto table, read_whole_file("/proc/thread-self/net/route"));
  if (has_specific_route(table, *address)) return {};
  return {Code::unavailable,
          fmt::format("{} is an address of a local cluster, and cannot be reached from here; use "
                      "--name or `shoal enter`. If another machine has this address, add a route "
                      "to it or use its DNS name",
                      host)};
}

Status reach(const std::string& host) {
  for (const auto& name : cluster_names()) {
    const auto record = load_record(name);
    if (!record.ok()) continue;
    for (const auto& node : record->plan.nodes)
      if (node.address == host && !node.network_namespace.empty() &&
          network_exists(node.network_namespace))
        return enter_network(node.network_namespace);
  }
  return check_route(host);
}

}  // namespace shoal::local
