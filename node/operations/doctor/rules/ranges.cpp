#include "node/operations/doctor/rules/ranges.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::doctor {
namespace {

// Shorter prefixes replace the default route, as those of a VPN do.
constexpr uint8_t network_bits_min = 8;

bool is_conflict(const ClusterRange& own, const UsedNetwork& network) {
  if (!own.range.overlaps(network.range)) return false;
  // The more specific route of the cluster hides only a part of what a router may reach.
  if (network.gateway != 0 && network.range.bits < own.range.bits) return false;
  if (!own.of_pods || own.node_ip == 0 || network.range.bits < own.range.bits) return true;
  // The administrator may route a node's pods to that node, or put them on a bridge.
  return network.gateway != own.node_ip && !network.card.starts_with("cni");
}

// Tries `preferred`, then the private ranges from the top, because most programs begin below.
std::optional<Ipv4Range> free_range(const Ipv4Range& preferred, std::span<const Ipv4Range> used) {
  std::vector<Ipv4Range> candidates{preferred};
  for (const char* text : {"10.0.0.0/8", "172.16.0.0/12", "100.64.0.0/10"}) {
    const Ipv4Range block = *parse_ipv4_range(text);
    for (uint64_t end = block.size(); end > 0; end -= preferred.size())
      candidates.push_back({uint32_t(block.base + end - preferred.size()), preferred.bits});
  }
  for (const auto& range : candidates)
    if (std::ranges::none_of(used, [&](const Ipv4Range& other) { return range.overlaps(other); }))
      return range;
  return std::nullopt;
}

}  // namespace

std::vector<UsedNetwork> used_networks(std::span<const network::Card> cards,
                                       std::span<const network::KernelRoute> routes,
                                       std::span<const uint32_t> name_servers) {
  std::vector<UsedNetwork> networks;
  const auto add = [&](UsedNetwork next) {
    const bool of_pod = next.range.bits == 32 && network::is_pod_interface(next.card);
    if (!of_pod && next.range.bits >= network_bits_min && next.range.base >> 24 != 127 &&
        std::ranges::count(networks, next.range, &UsedNetwork::range) == 0)
      networks.push_back(std::move(next));
  };
  std::map<uint32_t, std::string> names;
  for (const auto& card : cards) {
    names[card.index] = card.name;
    for (const auto& ip : card.ips)
      add({ip.network, fmt::format("the network {} of {}", ip.network.to_string(), card.name),
           card.name});
  }
  for (const auto& route : routes) {
    // The interface of a pod or of the probe may be newer than the list of cards.
    if (route.card != 0 && !names.contains(route.card)) continue;
    const std::string& card = names[route.card];
    add({route.destination,
         fmt::format("the route to {} through {}", route.destination.to_string(), card), card,
         route.gateway});
  }
  for (const auto& route : routes)
    if (route.gateway != 0 && route.destination.bits < network_bits_min)
      add({{route.gateway, 32}, "the gateway " + print_ipv4(route.gateway)});
  for (const auto ip : name_servers) add({{ip, 32}, "the name server " + print_ipv4(ip)});
  return networks;
}

Findings check_ranges(std::span<const ClusterRange> ranges, std::span<const UsedNetwork> networks) {
  Findings findings;
  for (const auto& own : ranges) {
    const auto found =
        std::ranges::find_if(networks, [&](const auto& each) { return is_conflict(own, each); });
    if (found == networks.end()) continue;
    findings.push_back(
        {"ranges", Finding::Level::error,
         fmt::format("The {} range {} overlaps {}", own.of_pods ? "pod" : "Service",
                     own.range.to_string(), found->what),
         fmt::format("remove that if another program has left it. Otherwise, create the cluster "
                     "with another {}; `shoal create` and `shoal init` choose a free one",
                     own.of_pods ? "--cluster-cidr" : "--service-cluster-ip-range")});
  }
  return findings;
}

Result<ChosenRanges> choose_ranges(std::span<const Ipv4Range> networks) {
  std::vector<Ipv4Range> used(networks.begin(), networks.end());
  const auto services = free_range(*parse_ipv4_range("10.96.0.0/16"), used);
  if (services) used.push_back(*services);
  const auto pods = free_range(*parse_ipv4_range("10.244.0.0/14"), used);
  if (pods && services) return ChosenRanges{*pods, *services};
  return Status(Code::conflict,
                "the machines have routes to all private networks; choose ranges that they do not "
                "need with --cluster-cidr and --service-cluster-ip-range");
}

}  // namespace shoal::doctor
