#pragma once
// The retention actor: notes how old revisions are and, while this node leads, proposes to remove
// history and Events that are older than the cluster keeps (rules/retention.hpp). Every replica
// notes ages, so that a new leader goes on where the old one stopped. A new incarnation begins to
// count anew: what is there then stays for one more lifetime.

#include "actors/cluster/context/check_rounds.hpp"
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
