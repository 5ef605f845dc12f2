#include "actors/cluster/placement/placement_actor.hpp"

#include "actors/cluster/context/peer_comparison.hpp"
#include "actors/cluster/rules/node_liveness.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {

Status PlacementActor::start() {
  on(CheckPlacement{});
  return {};
}

void PlacementActor::on(const CheckPlacement&) {
  HostedShards& shards = *cluster_->setup.shards;
  const auto members = cluster_->directory.members();
  log_stalls(*members);
  log_clocks(*members);
  HostedShards::Names wanted;
  // A node hosts no shards before it is a member.
  if (members->contains(cluster_->name()))
    for (const auto& [shard, node] :
         hosts(shards.all(), cluster_->setup.comparison->controller_hosts(*members))) {
      const bool here = node == cluster_->name();
      if (here) wanted.insert(shard);
      if (here && !shards.has(shard)) log_info("shard_started", {{"shard", shard}});
      if (!here && shards.has(shard)) log_info("shard_moved", {{"shard", shard}, {"to", node}});
    }
  shards.set(wanted);
}

void PlacementActor::log_stalls(const Members& members) {
  const auto before = std::exchange(stalled_, {});
  for (const auto& [name, member] : members) {
    if (member.stalled) stalled_.insert(name);
    if (member.stalled == before.contains(name)) continue;
    if (member.stalled)
      log_warning(
          "node_stalled",
          {{"node", name},
           {"reason", "it does not apply the log; check its disk and its link to the leader"}});
    else
      log_info("node_makes_progress", {{"node", name}});
  }
}

void PlacementActor::log_clocks(const Members& members) {
  auto before = std::exchange(clocks_, {});
  for (const auto& [name, member] : members) {
    if (member.clock != ClockVerdict::agrees) clocks_[name] = member.clock;
    if (member.clock == before[name]) continue;
    if (member.clock == ClockVerdict::agrees)
      log_info("node_clock_agrees", {{"node", name}});
    else
      log_error("node_clock_differs", {{"node", name}, {"reason", clock_problem(member.clock)}});
  }
}

}  // namespace shoal::cluster
