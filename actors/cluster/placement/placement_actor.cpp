#include "actors/cluster/placement/placement_actor.hpp"

#include "actors/cluster/rules/placement.hpp"

namespace shoal::cluster {

Status PlacementActor::start() {
  on(LookAtPlacement{});
  return {};
}

void PlacementActor::on(const LookAtPlacement&) {
  const auto& shards = core_->setup.shards;
  const auto members = core_->directory.members();
  log_stalls(*members);
  std::set<std::string> wanted;
  // A node hosts no shards before it is a member.
  if (members->contains(core_->name()))
    for (const auto& [shard, node] : hosts(shards.shards, shard_hosts(*members)))
      if (node == core_->name()) wanted.insert(shard);
  // A new incarnation does not know which shards are running, so it stops all that should not.
  for (const auto& shard : shards.shards)
    if (!wanted.contains(shard) && (first_look_ || running_.contains(shard)) && shards.stop)
      shards.stop(shard);
  for (const auto& shard : wanted)
    if (!running_.contains(shard) && shards.start) shards.start(shard);
  running_ = std::move(wanted);
  first_look_ = false;
}

void PlacementActor::log_stalls(const Members& members) {
  const auto before = std::exchange(stalled_, {});
  for (const auto& [name, member] : members) {
    if (member.stalled) stalled_.insert(name);
    if (member.stalled == before.contains(name)) continue;
    core_->setup.log(member.stalled ? "event=node_stalled node=" + name +
                                          " reason=\"it does not apply the log; check its disk\""
                                    : "event=node_makes_progress node=" + name);
  }
}

}  // namespace shoal::cluster
