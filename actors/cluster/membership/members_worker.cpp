// The part of MembersActor that turns workers into replicas, and replicas into workers.
#include "actors/cluster/membership/members_actor.hpp"
#include "storage/log/leader_shard.hpp"

namespace shoal::cluster {

void MembersActor::assign_roles(const raft::RaftStatus& status) {
  const auto state = cluster_->snapshot();
  const auto members = members_of(state);
  const auto change = decide_worker_roles(members, status.membership);
  if (std::exchange(role_change_, change) != change) role_change_since_ = context().now();
  if (assigning_ || change.empty()) return;
  // The dead replica may only be restarting. A pause of this node does not count as its absence.
  const auto since =
      std::max(role_change_since_, cluster_->peer_observations.running_since(context().now()));
  if (change.is_swap() && context().now() - since < cluster_->setup.spread_after) return;
  log::Transaction transaction;
  transaction.preconditions.push_back(log::in_term(status.term));
  for (const auto& name : {change.to_replica, change.to_worker}) {
    if (name.empty()) continue;
    Member member = members.at(name);
    member.worker = name == change.to_worker;
    ++member.role_changes;
    put_member(transaction, member, state.get(member_key(name)));
  }
  assigning_ = true;
  auto reply = reply_here<store::Outcome>(2 * write_timeout, [this](const Result<store::Outcome>&) {
    assigning_ = false;
    rounds_.soon();
  });
  cluster_->propose(std::move(transaction), write_timeout,
                    [reply](Result<store::Outcome> outcome) { reply.answer(std::move(outcome)); });
}

// The next process reads its role from the saved members, so only those count.
void MembersActor::follow_own_role() {
  const auto members = cluster_->setup.identity_dir.empty() ? cluster_->directory.members() : kept_;
  if (!members) return;
  const bool worker = with_known_role(cluster_->setup.self, *members).worker;
  if (worker != cluster_->worker()) cluster_->setup.change_role(worker);
}

}  // namespace shoal::cluster
