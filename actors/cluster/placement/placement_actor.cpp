#include "actors/cluster/placement/placement_actor.hpp"

#include "actors/cluster/rules/placement.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {

Status PlacementActor::start() {
  on(CheckPlacement{});
  return {};
}

void PlacementActor::on(const CheckPlacement&) {
  const auto& shards = cluster_->setup.shards;
  const auto members = cluster_->directory.members();
  log_stalls(*members);
  std::set<std::string> wanted;
  // A node hosts no shards before it is a member.
  if (members->contains(cluster_->name()))
    for (const auto& [shard, node] : hosts(shards.shards, shard_hosts(*members))) {
      const bool here = node == cluster_->name();
      if (here) wanted.insert(shard);
      if (here && !running_.contains(shard)) log_info("shard_started", {{"shard", shard}});
      if (!here && running_.contains(shard))
        log_info("shard_moved", {{"shard", shard}, {"to", node}});
    }
  // A new incarnation does not know which shards are running, so it stops all that should not.
  for (const auto& shard : shards.shards)
    if (!wanted.contains(shard) && (first_reconcile_ || running_.contains(shard)) && shards.stop)
      shards.stop(shard);
  for (const auto& shard : wanted)
    if (!running_.contains(shard) && shards.start) shards.start(shard);
  running_ = std::move(wanted);
  first_reconcile_ = false;
}

void PlacementActor::log_stalls(const Members& members) {
  const auto before = std::exchange(stalled_, {});
  for (const auto& [name, member] : members) {
    if (member.stalled) stalled_.insert(name);
    if (member.stalled == before.contains(name)) continue;
    if (member.stalled)
      log_warning("node_stalled",
                  {{"node", name}, {"reason", "it does not apply the log; check its disk"}});
    else
      log_info("node_makes_progress", {{"node", name}});
  }
}

}  // namespace shoal::cluster
