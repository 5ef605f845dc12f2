#pragma once
// PlacementActor starts and stops the controllers of the shards that this node hosts. hosts()
// distributes the shards over all members that are neither declared dead nor stalled, preferably
// in the majority's zone. A shard may run on two nodes for a short time. Its epoch is raised at
// every start, so only the newer one can write.
//
// It also logs when a member stalls or recovers. The leader cannot do that alone, because its own
// disk may be the one that hangs.

#include <set>

#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/rules/cluster_actors.capnp.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::cluster {

class PlacementActor final : public Actor<PlacementActor, PlacementMail> {
 public:
  PlacementActor(Context& context, ClusterContextPtr cluster)
      : Actor(context), cluster_(std::move(cluster)) {}
  Status start() override;
  void on(const CheckPlacement& m);

 private:
  void log_stalls(const Members& members);
  void log_clocks(const Members& members);

  ClusterContextPtr cluster_;
  std::set<NodeName> stalled_;
  std::map<NodeName, ClockVerdict> clocks_;  // those that do not agree, as last logged
};

}  // namespace shoal::cluster
