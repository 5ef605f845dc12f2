#pragma once
// MembersActor keeps this node's own member record up to date. On the leader, it also changes the
// Raft configuration as decided by decide_membership(), assigns replicas as decided by
// decide_worker_roles(), and raises the cluster's feature level as decided by plan_raise(). It keeps
// no state of its own: every check starts with the replicated state.

#include "actors/cluster/context/check_rounds.hpp"
#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/membership/membership_check.hpp"
#include "actors/cluster/rules/cluster_actors.capnp.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "actors/cluster/rules/roles.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::cluster {

class MembersActor final : public Actor<MembersActor, MembersMail> {
 public:
  MembersActor(Context& context, ClusterContextPtr cluster);
  Status start() override;
  void on(const CheckMembers& m);

 private:
  void reconcile();
  bool knows_members(const raft::RaftStatus& status) const;
  void judge(const raft::RaftStatus& status);
  void raise_level(const raft::RaftStatus& status);
  void report_levels();
  void assign_roles(const raft::RaftStatus& status);
  void follow_own_role();
  void keep_members_file();
  void write_token_file();
  void drop_expired_tokens();

  ClusterContextPtr cluster_;
  CheckTimer rounds_;
  SpreadDelay spread_;
  MembershipCheck membership_;
  bool asking_ = false;  // waits for a status or for a change of the configuration
  bool requeue_after_ = false;
  bool raising_ = false;
  bool assigning_ = false;
  RoleChange role_change_;  // the last decision, which has been the same since role_change_since_
  MonoTime role_change_since_{};
  bool token_asked_ = false;
  std::shared_ptr<const Members> kept_;  // the members saved in identity/members
  MonoTime tokens_checked_at_{};
};

}  // namespace shoal::cluster
