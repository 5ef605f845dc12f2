#include "node/replicated/rules/ports.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "schema/base/ipv4.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::replicated {
namespace {

std::string address_set(const std::set<uint32_t>& addresses) {
  std::vector<std::string> texts;
  for (const uint32_t each : addresses) texts.push_back(print_ipv4(each));
  return fmt::format("{{ {} }}", fmt::join(texts, ", "));
}

}  // namespace

PortAccess decide_ports(const PortInput& input) {
  // A former replica runs its daemons until others have replaced them.
  std::set<NodeName> with_daemons;
  for (const PoolMonitor& monitor : input.pool.monitors) with_daemons.insert(monitor.node);
  for (const PoolDisk& disk : input.pool.disks) with_daemons.insert(disk.node);

  PortAccess access{.users = input.users};
  for (const auto& [name, member] : input.members) {
    const auto address = parse_ipv4(member.host);
    if (!address) continue;

    const bool serves = member.has_replica() || with_daemons.contains(name);
    if (serves) access.servers.insert(*address);
    if (serves || input.writers.contains(name)) access.clients.insert(*address);
    if (name == input.node && input.has_own_address) access.own = *address;
  }
  return access;
}

network::Items port_rules(const PortAccess& access) {
  // A reply can have one of these ports as its destination, because masquerading chooses any port.
  const std::string to_ceph =
      fmt::format("tcp dport {{ {}, {}-{} }} ip daddr {} ct direction original", monitor_port,
                  disk_port_min, disk_port_max, address_set(access.servers));

  network::Items items;
  items.hook("input", "type filter hook input priority 0",
             {to_ceph + " ip saddr != " + address_set(access.clients) + " drop"});
  // Pods, and the clients of a Service that leads to Ceph, could leave with this node's address.
  items.hook("forward", "type filter hook forward priority 0", {to_ceph + " drop"});
  // The Ingress and the pods in the network of the host have this address, too.
  items.hook(
      "output", "type filter hook output priority 0",
      {to_ceph + " ct status dnat drop",
       fmt::format("{} meta skuid != {{ {} }} drop", to_ceph, fmt::join(access.users, ", "))});
  // Ceph does not bind its connections, so the kernel may choose another address of this machine.
  if (access.own)
    items.hook("own-source", "type nat hook postrouting priority 98",
               {fmt::format("{0} ip saddr != {1} snat to {1}", to_ceph, print_ipv4(*access.own))});
  return items;
}

}  // namespace shoal::replicated
