#include "node/network/firewall/rules/filter.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::network {
namespace {

using Action = FilterRule::Action;

// Answers questions about the rules of a filter. It visits each chain once.
class ChainAnalysis {
 public:
  explicit ChainAnalysis(const Filter& filter) : filter_(filter) {}

  // Returns the number of other programs' rules that belong ahead of shoal's, or nothing if the
  // chain does not need that rule.
  std::optional<size_t> place_in(const FilterChain& chain) {
    std::vector<const FilterRule*> ahead;
    bool needed = chain.drops;
    for (const auto& rule : chain.rules) {
      if (rule.action == Action::admit) continue;
      needed = needed || denies(rule);
      if (denies(rule) || (rule.general && rule.action == Action::leave)) break;
      ahead.push_back(&rule);
    }
    // The last rules often log the packets that are about to be dropped.
    while (!ahead.empty() && only_logs(*ahead.back())) ahead.pop_back();
    return chain.hooked && needed ? std::optional(ahead.size()) : std::nullopt;
  }

 private:
  struct Summary {
    bool denies = false, only_logs = false;
  };

  bool denies(const FilterRule& rule) {
    return rule.general && (rule.action == Action::deny ||
                            std::ranges::any_of(rule.targets, [&](const std::string& target) {
                              return summary_of(target).denies;
                            }));
  }

  bool only_logs(const FilterRule& rule) {
    return rule.action == Action::log ||
           (rule.targets.size() == 1 && summary_of(rule.targets[0]).only_logs);
  }

  Summary summary_of(const std::string& name) {
    const auto [known, first] = summaries_.try_emplace(name);
    const auto chain = filter_.chains.find(name);
    if (!first || chain == filter_.chains.end()) return known->second;
    const auto& rules = chain->second.rules;
    Summary summary;
    summary.only_logs = std::ranges::all_of(rules, [&](auto& rule) { return only_logs(rule); });
    for (const auto& rule : rules) {
      summary.denies = denies(rule);
      if (summary.denies || (rule.general && rule.action == Action::leave)) break;
    }
    return known->second = summary;
  }

  const Filter& filter_;
  std::map<std::string, Summary> summaries_;
};

std::string removal(const Filter& filter, const std::string& chain, const FilterRule& rule) {
  if (filter.tool == "nft")
    return fmt::format("delete rule {} {} handle {}\n", filter.table, chain, rule.handle);
  return fmt::format("-D {0} -m mark --mark {1:#x}/{1:#x} -m comment --comment \"{2}\" -j ACCEPT\n",
                     chain, admit_mark, admit_comment);
}

// `next` is the rule that will follow; null at the end of the chain.
std::string insertion(const Filter& filter, const std::string& chain, size_t place,
                      const FilterRule* next) {
  if (filter.tool != "nft")
    return fmt::format(
        "-I {0} {1} -m mark --mark {2:#x}/{2:#x} -m comment --comment \"{3}\" -j ACCEPT\n", chain,
        place + 1, admit_mark, admit_comment);
  return fmt::format("{0} rule {1} {2} {3}meta mark & {4:#x} == {4:#x} accept comment \"{5}\"\n",
                     next ? "insert" : "add", filter.table, chain,
                     next ? fmt::format("handle {} ", next->handle) : "", admit_mark,
                     admit_comment);
}

}  // namespace

bool names_card(std::string_view pattern, std::string_view card) {
  if (!pattern.ends_with('+') && !pattern.ends_with('*')) return pattern == card;
  return card.starts_with(pattern.substr(0, pattern.size() - 1));
}

std::vector<std::string> denying_chains(const Filter& filter) {
  ChainAnalysis analysis(filter);
  std::vector<std::string> names;
  for (const auto& [name, chain] : filter.chains)
    if (chain.hooked && analysis.place_in(chain)) names.push_back(name);
  return names;
}

std::string admit_script(const Filter& filter, bool admit) {
  ChainAnalysis analysis(filter);
  std::string script;
  for (const auto& [name, chain] : filter.chains) {
    if (!chain.hooked) continue;
    const auto place = admit ? analysis.place_in(chain) : std::nullopt;
    std::vector<const FilterRule*> own, others;
    for (const auto& rule : chain.rules)
      (rule.action == Action::admit ? own : others).push_back(&rule);
    if (place && own.size() == 1 && own[0] == &chain.rules[*place]) continue;
    for (const auto* rule : own) script += removal(filter, name, *rule);
    if (place)
      script += insertion(filter, name, *place, *place < others.size() ? others[*place] : nullptr);
  }
  if (script.empty() || filter.tool == "nft") return script;
  return "*" + filter.table + "\n" + script + "COMMIT\n";
}

Items admit_marks(const LocalNode& node, const ClusterRanges& ranges,
                  const std::set<uint16_t>& health_ports, bool has_pool) {
  std::set<std::string> pod_ranges{node.pod_range.to_string()}, node_ips{print_ipv4(node.ip)};
  for (const auto& each : ranges.nodes) {
    if (!each.pods) continue;
    pod_ranges.insert(each.pods->to_string());
    node_ips.insert(print_ipv4(each.ip));
  }
  const std::string pods = fmt::format("{{ {} }}", fmt::join(pod_ranges, ", "));
  const std::string nodes = fmt::format("{{ {} }}", fmt::join(node_ips, ", "));
  const std::string own_pods = node.pod_range.to_string(), known = "ct state established,related";
  const std::string echo = " icmp type { echo-request, echo-reply }";

  std::vector<std::string> forward{known, "ip saddr " + own_pods,
                                   "ip daddr " + own_pods + " ip saddr " + pods,
                                   "ip daddr " + own_pods + " ip saddr " + nodes,
                                   // Services and host ports
                                   "ct status dnat ip daddr " + pods, "meta mark & 0x4000 != 0"};
  std::vector<std::string> input{"ip saddr " + pods + " " + known, "ip saddr " + nodes + echo,
                                 fmt::format("ip daddr {} meta l4proto {{ tcp, udp }} th dport {}",
                                             print_ipv4(node.dns_ip), dns_port)};
  std::vector<std::string> output{"ip daddr " + pods, "ip daddr " + nodes + echo};
  if (!node.own_ports.empty())
    input.push_back(
        fmt::format("ip saddr {} tcp dport {{ {} }}", pods,
                    fmt::join(std::set(node.own_ports.begin(), node.own_ports.end()), ", ")));
  if (!health_ports.empty())
    input.push_back(fmt::format("tcp dport {{ {} }}", fmt::join(health_ports, ", ")));
  if (has_pool) {
    using namespace replicated;
    const auto ceph = fmt::format("{} tcp dport {{ {}, {}-{} }}", nodes, monitor_port,
                                  disk_port_min, disk_port_max);
    input.push_back("ip saddr " + ceph);
    output.push_back("ip daddr " + ceph);
  }
  if (node.encrypt || ranges.encrypted) {
    const std::string from_tunnel = fmt::format(R"(iifname "{}")", tunnel_device);
    // A worker behind NAT sends from an address that no record names.
    input.push_back(fmt::format("udp dport {}", tunnel_port));
    output.push_back(fmt::format("udp sport {}", tunnel_port));
    forward.push_back(from_tunnel + " ip daddr " + pods);
    if (node.kubelet_port != 0)
      input.push_back(fmt::format("{} tcp dport {}", from_tunnel, node.kubelet_port));
  } else if (node.vxlan) {
    input.push_back(fmt::format("ip saddr {} udp dport {}", nodes, vxlan_port));
    output.push_back(fmt::format("ip daddr {} udp dport {}", nodes, vxlan_port));
  }

  Items items;
  items.chain("admit", {fmt::format("meta mark set meta mark | {:#x}", admit_mark)});
  // Outgoing packets are marked after the address of a Service has been translated.
  for (const auto& [hook, priority, matches] :
       {std::tuple("forward", -400, &forward), {"input", -400, &input}, {"output", -99, &output}}) {
    // A packet inherits the mark of the packet that carried it through the tunnel.
    std::vector<std::string> rules{fmt::format("meta mark set meta mark & {:#x}", ~admit_mark)};
    for (const auto& match : *matches) rules.push_back(match + " goto admit");
    items.hook(hook, fmt::format("type filter hook {} priority {}", hook, priority), rules);
  }
  return items;
}

}  // namespace shoal::network
