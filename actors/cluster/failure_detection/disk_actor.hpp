#pragma once
// The disk actor: looks at the free space on this member's disk, tells the others when it changes,
// and draws the conclusion from what all said (rules/disk_decision.hpp). While the disk is low on
// space it has the log and the state shrink, and while it is critical it has raft give way. It
// holds nothing that the next look would not find again.

#include <optional>

#include "actors/cluster/context/check_rounds.hpp"
#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/rules/cluster_actors.capnp.hpp"
#include "schema/actor/actor.hpp"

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
  MonoTime free_disk_space_next_{};
  bool asking_ = false;  // for an answer with Raft's status
  // The last instruction to Raft. Empty after a restart of this actor.
  std::optional<bool> yielded_leadership_;
};

}  // namespace shoal::cluster
