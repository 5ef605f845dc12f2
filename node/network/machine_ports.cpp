#include "node/network/machine_ports.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <fstream>
#include <sstream>

#include "node/network/kernel/machine.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::network {
namespace {

using controllers::port_text;
using controllers::PortSet;

// A program that restarts must not lose its clients to a Service that waits for its port.
constexpr Duration port_hold = std::chrono::seconds(20);
constexpr uint32_t any_remote_address = 192u << 24 | 2u << 8 | 1u;

// Behind 1:1 NAT, packets arrive for the address with which the machine reaches the internet.
std::set<uint32_t> own_addresses(const core::Node& node, uint32_t node_ip) {
  std::set<uint32_t> ips{node_ip};
  const auto external = parse_ipv4(cluster::addresses_of(node).external);
  if (!external) return ips;
  ips.insert(*external);
  if (const auto route = route_to(any_remote_address); route.ok() && route->source != 0)
    ips.insert(route->source);
  return ips;
}

// A line of these files begins like "0: 0100007F:0016 00000000:0000 0A". An address of IPv6 counts
// if it ends with one of `ips`, as a mapped address does, or with zeros, as the wildcard does.
void add_listeners(const std::string& file, const std::set<uint32_t>& ips, PortSet& ports) {
  constexpr size_t ip_digits = 8;
  const bool is_tcp = file.starts_with("tcp");
  std::ifstream lines("/proc/thread-self/net/" + file);
  std::string line, number, local, remote, state;
  std::getline(lines, line);  // the heading
  while (std::getline(lines, line) &&
         std::istringstream(line) >> number >> local >> remote >> state) {
    if (is_tcp && state != "0A") return;  // the listeners come before all connections
    const size_t colon = local.find(':');
    if (colon == local.npos || colon < ip_digits || (!is_tcp && state != "07")) continue;
    const uint32_t ip = ntohl(uint32_t(std::strtoul(&local[colon - ip_digits], nullptr, 16)));
    const auto port = int32_t(std::strtoul(&local[colon + 1], nullptr, 16));
    if (ip == 0 || ips.contains(ip)) ports.insert(port_text(port, is_tcp ? "TCP" : "UDP"));
  }
}

void add_host_ports(const core::Pod& pod, PortSet& ports) {
  if (pod.status.phase == "Succeeded" || pod.status.phase == "Failed") return;
  for (const auto* containers : {&pod.spec.initContainers, &pod.spec.containers})
    for (const auto& container : *containers)
      for (const auto& port : container.ports)
        if (port.hostPort > 0) ports.insert(port_text(port.hostPort, port.protocol));
}

PortSet ports_in_use(const objects::View& view, const LocalNode& node,
                     const std::set<uint32_t>& ips) {
  PortSet ports;
  for (const char* file : {"tcp", "tcp6", "udp", "udp6"}) add_listeners(file, ips, ports);
  for (const auto& pod : view.by_index<core::Pod>("node", node.name)) add_host_ports(*pod, ports);
  return ports;
}

}  // namespace

const OpenPorts& MachinePorts::update(const objects::View& view, const PortSet& wanted, bool verify,
                                      node::Writer& writer) {
  const auto node = view.get<core::Node>("", node_.name);
  // The agent registers the Node first.
  if (!node || node->status.addresses.empty()) return open_;
  if (!verify && wanted == wanted_ && node.revision == checked_) return open_;
  const MonoTime now = clock_.mono();
  // After a boot, the other programs may start later than shoald.
  if (!checked_)
    for (const auto& port : controllers::used_ports(*node)) last_used_[port] = now;
  wanted_ = wanted;
  checked_ = node.revision;
  open_ = {};
  if (!wanted.empty()) {
    open_.ips = own_addresses(*node, node_.ip);
    for (const auto& port : ports_in_use(view, node_, open_.ips)) last_used_[port] = now;
  }
  std::erase_if(last_used_, [&](const auto& each) { return now - each.second > port_hold; });
  PortSet used;
  for (const uint16_t port : node_.own_ports) used.insert(port_text(port, "TCP"));
  for (const auto& port : wanted) {
    const bool is_used = used.contains(port) || last_used_.contains(port);
    (is_used ? used : open_.ports).insert(port);
  }

  core::Node next = *node;
  next.metadata.annotations[cluster::used_ports_annotation] = fmt::to_string(fmt::join(used, ","));
  // A write that fails is repeated by the next verification.
  if (!(next.metadata == node->metadata))
    (void)writer.write(view, objects::unit_of(objects::update_of(next), "report its ports"));
  return open_;
}

}  // namespace shoal::network
