#pragma once
// MembershipCheck asks the replicas that this node has no link to, and the node at --join, whether
// this node is still a member (cluster_epoch.hpp). If the node is no longer a member and has no
// leader, its process ends.
//
// A node with a leader only raises an alarm. Its cluster works and has the newest data, so only an
// administrator can tell which of the two clusters is the mistake. Belongs to one actor.

#include "actors/cluster/context/cluster_context.hpp"
#include "schema/actor/context.hpp"
#include "schema/base/rate_limiter.hpp"

namespace shoal::cluster {

class MembershipCheck {
 public:
  MembershipCheck(Context& context, ClusterContextPtr cluster);
  // Call this every few seconds, and when the leader changes.
  void reconcile();

  std::string worker_issuer;  // on a worker: the newest Identity::join_issuer

 private:
  bool is_served() const;
  std::vector<Member> members_to_ask() const;
  void take(const Member& asked, const Status& answer);

  Context& context_;
  ClusterContextPtr cluster_;
  std::optional<MonoTime> cut_off_since_;  // the node has had no leader since then
  MonoTime asked_at_;
  std::map<std::string, RateLimiter> alarms_;  // by event
};

}  // namespace shoal::cluster
