#pragma once
// RetentionActor records the ages of revisions. On the leader, it proposes to remove history and
// Events that are older than their limits (rules/retention.hpp). Every replica records ages, so
// that a new leader continues where the old one stopped. After a restart of the actor, ages start
// at zero, so existing data is kept for one more retention period.

#include "actors/cluster/context/check_timer.hpp"
#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/rules/cluster_actors.capnp.hpp"
#include "actors/cluster/rules/retention.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::cluster {

class RetentionActor final : public Actor<RetentionActor, RetentionMail> {
 public:
  RetentionActor(Context& context, ClusterContextPtr cluster);
  Status start() override;
  void on(const CheckRetention& m);

 private:
  void reconcile();
  void propose(std::vector<log::Record> records);

  ClusterContextPtr cluster_;
  RevisionAge history_;
  RevisionAge short_history_;
  RevisionAge events_;
  CheckTimer rounds_;
  bool proposing_ = false;
};

}  // namespace shoal::cluster
