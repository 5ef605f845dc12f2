#include "actors/controllers/framework/node_health_summary.hpp"

#include <algorithm>

#include "actors/cluster/rules/former_member.hpp"
#include "actors/controllers/framework/fact_times.hpp"
#include "schema/kinds/core/node.hpp"
#include "storage/objects/outline.hpp"

namespace shoal::controllers {

Membership membership_of(const store::Snapshot& state, const std::string& node) {
  if (state.get(std::string(cluster::members_prefix) + node)) return Membership::current;
  return cluster::is_former_member(state, node) ? Membership::former : Membership::none;
}

NodeHealthSummary NodeHealthSummary::derive(const objects::View& view) {
  NodeHealthSummary health;
  const auto& state = view.snapshot();
  const bool has_members = state.count(cluster::members_prefix) > 0;
  objects::each_node_outline(view, [&](const core::Node& node) {
    if (has_members && membership_of(state, node.metadata.name) == Membership::former) return true;
    ++health.nodes;
    const auto fails = [](const auto& one) { return one.type == "Ready" && one.status != "True"; };
    if (std::ranges::none_of(node.status.conditions, fails)) return true;
    auto& added = health.unhealthy.emplace_back(Unhealthy{node.metadata.name});
    for (const auto& taint : node.spec.taints)
      if ((taint.key == not_ready_taint || taint.key == unreachable_taint) &&
          !taint.timeAdded.is_zero())
        added.tainted = std::min(added.tainted, wall_of(taint.timeAdded));
    return true;
  });
  std::ranges::stable_sort(health.unhealthy, {}, &Unhealthy::tainted);
  return health;
}

Duration NodeHealthSummary::eviction_delay(const std::string& node, WallTime since) const {
  const auto own = std::ranges::find(unhealthy, node, &Unhealthy::name);
  if (own == unhealthy.end()) return {};
  const bool restarted = own->tainted < since - node_eviction_gap;
  const auto failed_at = [&](const Unhealthy& one) {
    return restarted || one.tainted == WallTime::max() ? since : one.tainted;
  };
  WallTime turn = WallTime::min();
  for (auto at = unhealthy.begin(); at != own; ++at)
    turn = std::max(turn, failed_at(*at)) + node_eviction_gap;
  const Duration longest = node_eviction_gap * (own - unhealthy.begin());  // clocks may differ
  return std::min(std::max(turn, failed_at(*own)) - failed_at(*own), longest);
}

}  // namespace shoal::controllers
