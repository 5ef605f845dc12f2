#pragma once
// The addresses of a cluster's nodes, pods and Services, for View::derived(). Pure.

#include <algorithm>

#include "actors/cluster/rules/member.hpp"
#include "node/network/rules/service_rules.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::network {

inline constexpr std::string_view service_ranges_prefix = "networking.k8s.io/servicecidrs/";

// The ranges of pods come from the records of members, which the API cannot change, and not from
// Node objects.
struct CurrentRanges : ClusterRanges {
  static constexpr std::string_view sources[] = {cluster::members_prefix, service_ranges_prefix};

  static CurrentRanges derive(const objects::View& view) {
    CurrentRanges ranges;
    const auto members = cluster::members_of(view.snapshot());
    ranges.encrypted = cluster::is_encrypted(members);
    for (const auto& [name, member] : members)
      if (const auto ip = parse_ipv4(member.host))
        ranges.nodes.push_back({*ip, parse_ipv4_range(member.pod_cidr), member.port, member.worker,
                                parse_ipv4(member.nat_address).value_or(0)});
    for (const auto& object : view.list<networking::ServiceCIDR>(""))
      for (const auto& text : object->spec.cidrs)
        if (const auto range = parse_ipv4_range(text); range && !ranges.is_in_use(*range))
          ranges.services.push_back(*range);
    return ranges;
  }

  // A wrong ServiceCIDR must not make nodes or pods unreachable. A witness does not count, because
  // it can report any address.
  bool is_in_use(const Ipv4Range& range) const {
    return std::ranges::any_of(nodes, [&](const Node& node) {
      return node.pods && (contains(range, node.ip) || contains(range, node.pods->base) ||
                           contains(*node.pods, range.base));
    });
  }
};

}  // namespace shoal::network
