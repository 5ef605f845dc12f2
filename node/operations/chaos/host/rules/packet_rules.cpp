#include "node/operations/chaos/host/rules/packet_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <vector>

#include "schema/base/ipv4.hpp"

namespace shoal::chaos {
namespace {

using Rules = std::vector<std::string>;

// nft takes a timeout of 0 for none, and the kernel rounds down to its tick of at most 10 ms.
std::string nft_timeout(Duration time) {
  return fmt::format("timeout {}ms", std::max<int64_t>(time / 1ms, 10));
}

std::string nft_chain(std::string_view name, const Rules& rules) {
  std::string text = fmt::format("  chain {} {{\n", name);
  for (const auto& rule : rules) text += "    " + rule + "\n";
  return text + "  }\n";
}

std::string nft_table(uint64_t fault, Duration left, const std::string& content) {
  return removal_script(fault) + fmt::format(
                                     "table inet {0} {{\n"
                                     "  counter {1} {{ }}\n"
                                     "  set active {{ type nf_proto; flags timeout; elements = {{ "
                                     "ipv4 {2}, ipv6 {2} }} }}\n"
                                     "{3}}}\n",
                                     fault_table_name(fault), dropped_counter, nft_timeout(left),
                                     content);
}

// The chain "fault" gets the affected packets. A link flaps without a timer: the first packet after
// the end of a period begins the next one.
std::string fault_chain(const live::FaultSpec& spec, std::string_view verdict) {
  std::string sets;
  Rules rules{"meta nfproto != @active accept"};
  if (spec.type == "FlapLink") {
    const Duration period(spec.period.ns());
    for (const auto& [name, time] : {std::pair("period", period), std::pair("down", period / 2)})
      sets += fmt::format("  set {} {{ type nf_proto; flags dynamic,timeout; {}; }}\n", name,
                          nft_timeout(time));
    rules.push_back(
        "meta nfproto != @period add @period { meta nfproto } add @down { meta nfproto }");
    rules.push_back("meta nfproto != @down accept");
  }
  if (const int32_t percent = spec.percent.value_or(100); percent < 100)
    rules.push_back(fmt::format("numgen random mod 100 >= {} accept", percent));
  rules.push_back(fmt::format("counter name {} {}", dropped_counter, verdict));
  return sets + nft_chain("fault", rules);
}

std::optional<Ipv4Range> routed_pod_range(const cluster::Member& member) {
  return member.pod_cidr.starts_with("127.") ? std::nullopt : parse_ipv4_range(member.pod_cidr);
}

// `remote` and `local` say which address and port of a packet belong to which node: "s" or "d".
Rules link_rules(const live::FaultSpec& spec, const cluster::Members& members, std::string hook,
                 std::string_view remote, std::string_view local) {
  const cluster::Member& own = members.at(spec.node);
  Rules rules{std::move(hook)};
  uint16_t api_port = 0;
  const std::string_view api = std::string_view(own.api).substr(own.api.rfind(':') + 1);
  if (std::from_chars(api.data(), api.data() + api.size(), api_port).ec == std::errc())
    for (const char* end : {"s", "d"})
      rules.push_back(fmt::format("tcp {}port {} accept", end, api_port));
  for (const auto& name : spec.peers) {
    const cluster::Member& peer = members.at(name);
    const auto node = fmt::format("ip {}addr {}", remote, print_ipv4(*parse_ipv4(peer.host)));
    rules.push_back(fmt::format("{} tcp {}port {} goto fault", node, local, own.port));
    rules.push_back(fmt::format("{} tcp {}port {} goto fault", node, remote, peer.port));
    if (const auto pods = routed_pod_range(own))
      rules.push_back(fmt::format("{} ip {}addr {} goto fault", node, local, pods->to_string()));
    if (const auto pods = routed_pod_range(peer))
      rules.push_back(fmt::format("ip {}addr {} goto fault", remote, pods->to_string()));
  }
  return rules;
}

}  // namespace

std::string fault_table_name(uint64_t fault) {
  return fmt::format("shoal-fault-{}", fault);
}

std::string removal_script(uint64_t fault) {
  return fmt::format("table inet {0}\ndelete table inet {0}\n", fault_table_name(fault));
}

std::string why_packets_are_ambiguous(const live::FaultSpec& spec, const cluster::Members& members,
                                      std::span<const uint32_t> local) {
  if (!members.contains(spec.node)) return spec.node + " is not a member";
  for (const auto& name : spec.peers) {
    const auto peer = members.find(name);
    if (peer == members.end()) return name + " is not a member";
    const auto address = parse_ipv4(peer->second.host);
    if (!address) return name + " has no IPv4 address";
    if (*address >> 24 == 127 || std::ranges::count(local, *address) > 0)
      return fmt::format("{} and {} share a network stack", spec.node, name);
    for (const auto& [other, member] : members)
      if (member.host == peer->second.host && std::ranges::count(spec.peers, other) == 0)
        return fmt::format("{} and {} share the address {}", name, other, member.host);
  }
  return {};
}

// Both hooks see the addresses of pods: not those of Services, and also inside of VXLAN.
std::string link_script(uint64_t fault, const live::FaultSpec& spec,
                        const cluster::Members& members, Duration left) {
  std::string content = fault_chain(spec, "drop");
  if (spec.direction != "Outgoing")
    content += nft_chain(
        "incoming", link_rules(spec, members, "type filter hook prerouting priority 0;", "s", "d"));
  if (spec.direction != "Incoming")
    content +=
        nft_chain("outgoing",
                  link_rules(spec, members, "type filter hook postrouting priority 0;", "d", "s"));
  return nft_table(fault, left, content);
}

std::string pod_script(uint64_t fault, const live::FaultSpec& spec, Duration left) {
  const std::string input = "type filter hook input priority 0;";
  const std::string output = "type filter hook output priority 0;";
  if (spec.type == "FailDNS")
    return nft_table(
        fault, left,
        fault_chain(spec, "reject") +
            nft_chain("outgoing", {output, "meta l4proto { tcp, udp } th dport 53 goto fault"}));
  std::string content = fault_chain(spec, "drop");
  if (spec.direction != "Outgoing")
    content += nft_chain("incoming", {input, "iif != lo goto fault"});
  if (spec.direction != "Incoming")
    content += nft_chain("outgoing", {output, "oif != lo goto fault"});
  return nft_table(fault, left, content);
}

// Inside the pod, traffic through a Service would not have the address of the remote pod.
std::string pod_link_script(uint64_t fault, const live::FaultSpec& spec, std::string_view device,
                            Duration left) {
  const auto rules = [&](const char* hook, const char* interface, const char* address) {
    const std::string remote = spec.remote ? fmt::format("ip {} {{ {} }} ", address,
                                                         fmt::join(spec.remote->addresses, ", "))
                                           : "";
    return Rules{fmt::format("type filter hook {} priority 0;", hook),
                 fmt::format("{} \"{}\" {}goto fault", interface, device, remote)};
  };
  const bool delays = !spec.delay.is_zero();
  std::string content =
      fault_chain(spec, delays ? fmt::format("meta priority set \"{}1\"", delay_handle) : "drop");
  if (spec.direction != "Outgoing")
    content += nft_chain("incoming", rules("postrouting", "oifname", "saddr"));
  if (spec.direction != "Incoming" && !delays)
    content += nft_chain("outgoing", rules("prerouting", "iifname", "daddr"));
  return nft_table(fault, left, content);
}

std::string delay_script(std::string_view device, Duration delay) {
  return fmt::format(
      "qdisc add dev {0} root handle {1} htb direct_qlen 1000\n"
      "class add dev {0} parent {1} classid {1}1 htb rate 30gbit quantum 65536\n"
      "qdisc add dev {0} parent {1}1 netem limit 10000 delay {2}us\n",
      device, delay_handle, delay / 1us);
}

}  // namespace shoal::chaos
