#pragma once
// HeldActor runs if this replica has stopped applying entries because the next one crashes it. It
// asks the other members for their positions. If one of them has applied the entry, this replica is
// rebuilt from it. If a quorum has stopped at the same entry, reads of this replica are allowed. It
// never skips an entry by itself.

#include "actors/cluster/admin/admin.capnp.hpp"
#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/rules/cluster_actors.capnp.hpp"
#include "actors/cluster/rules/replica_position.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::cluster {

class HeldActor final : public Actor<HeldActor, HeldMail> {
 public:
  HeldActor(Context& context, ClusterContextPtr cluster)
      : Actor(context), cluster_(std::move(cluster)) {}
  Status start() override;
  void on(const CheckPositions& m);

 private:
  void reconcile();
  void check_later();
  void judge(LogIndex held, const std::vector<ReplicaPosition>& reachable,
             const raft::Membership& group);
  ClusterContextPtr cluster_;
};

// Returns the positions of the replicas that answer within view_deadline, starting with this node.
// Each says whether it skips `entry`.
void ask_positions(const ClusterContextPtr& cluster, LogIndex entry,
                   std::function<void(std::vector<ReplicaPosition>)> done);

// Serves an operator's request to skip the entry.
void serve_skip(const ClusterContextPtr& cluster, const SkipEntry& request);

}  // namespace shoal::cluster
