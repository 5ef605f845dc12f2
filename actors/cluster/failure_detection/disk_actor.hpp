#pragma once
// DiskActor checks the free space on this member's disk, reports changes to the other members, and
// acts on the reports of all members (rules/disk_decision.hpp). While space is low, it shrinks the
// log and the state. While space is critical, it makes Raft give up leadership. It keeps no state
// that the next check could not recover.

#include <optional>

#include "actors/cluster/context/check_timer.hpp"
#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/rules/cluster_actors.capnp.hpp"
#include "schema/actor/actor.hpp"
#include "schema/base/rate_limiter.hpp"

namespace shoal::cluster {

class DiskActor final : public Actor<DiskActor, DiskMail> {
 public:
  DiskActor(Context& context, ClusterContextPtr cluster);
  Status start() override;
  void on(const CheckDisks& m);

 private:
  void reconcile();
  void check_own();
  void judge(const raft::RaftStatus& status);
  void conclude(const DiskDecision& decision);

  ClusterContextPtr cluster_;
  CheckTimer rounds_;
  RateLimiter cleanups_;
  bool asking_ = false;  // a request for Raft's status is pending
  // The last instruction to Raft. Empty after a restart of this actor.
  std::optional<bool> yielded_leadership_;
};

}  // namespace shoal::cluster
