#pragma once
// MembersActor keeps this node's own member record up to date. On the leader, it also changes the
// Raft configuration as decided by decide_membership(), and raises the cluster's feature level as
// decided by plan_raise(). On a worker, it asks a replica to write the record. It keeps no state of
// its own: every check starts with the replicated state.

#include "actors/cluster/context/check_timer.hpp"
#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/membership/membership_check.hpp"
#include "actors/cluster/rules/cluster_actors.capnp.hpp"
#include "actors/cluster/rules/member.capnp.hpp"
#include "actors/cluster/rules/roles.hpp"
#include "actors/cluster/worker/requests.hpp"
#include "schema/actor/actor.hpp"
#include "schema/base/rate_limiter.hpp"

namespace shoal::cluster {

class MembersActor final : public Actor<MembersActor, MembersMail> {
 public:
  MembersActor(Context& context, ClusterContextPtr cluster,
               std::shared_ptr<UpstreamRequests> upstream);
  Status start() override;
  void on(const CheckMembers& m);

 private:
  void reconcile();
  bool knows_members(const raft::RaftStatus& status) const;
  void judge(const raft::RaftStatus& status);
  void raise_level(const raft::RaftStatus& status);
  void report_levels();
  void report_record();
  void take_answer(const RecordAnswer& answer);
  bool join_from_new_host();
  void note_refusal(const std::string& refusal);
  void follow_own_role();
  void save_members_file();
  void write_token_file();
  void drop_expired_tokens();

  ClusterContextPtr cluster_;
  std::shared_ptr<UpstreamRequests> upstream_;
  CheckTimer rounds_;
  SpreadDelay spread_;
  MembershipCheck membership_;
  bool asking_ = false;  // waits for a status or for a change of the configuration
  bool requeue_after_ = false;
  bool raising_ = false;
  bool reporting_ = false;
  MonoTime report_due_{};
  std::string refusal_;  // of the last report
  bool token_asked_ = false;
  std::shared_ptr<const Members> kept_;  // the members saved in identity/members
  size_t noted_count_ = 0;  // the number of members, including workers, when they were saved
  RateLimiter token_checks_;
};

}  // namespace shoal::cluster
