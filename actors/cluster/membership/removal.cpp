#include "actors/cluster/membership/member_changes.hpp"

#include "actors/cluster/rules/former_member.hpp"
#include "storage/store/object_body.hpp"
#include "storage/store/outcome.hpp"

namespace shoal::cluster {
namespace {

// Without a witness, only the leader of two replicas votes (roles.hpp).
bool may_be_only_voter(const ClusterContext& cluster, const Member& member) {
  const auto members = cluster.directory.members();
  const MemberId leader = cluster.setup.leadership->leader();
  return count_replicas(*members) == 2 && (leader == member.id || !leader) &&
         std::ranges::none_of(*members, [](const auto& each) { return each.second.witness; });
}

// The other replica becomes the only voter, and with that the leader. Returns why the member cannot
// be removed yet.
Status pass_vote_on(ClusterContext& cluster, const Member& member) {
  if (member.name != cluster.name() || !cluster.leads())
    return {Code::conflict, member.name + " is the only voter; send the request to that node"};
  const auto members = cluster.directory.members();
  for (const auto& [name, other] : *members) {
    if (name == member.name || !other.has_replica()) continue;
    if (other.dead || other.stalled || !cluster.is_up(name))
      return {Code::conflict, member.name + " is the only voter, and " + name + " is not healthy"};
    const raft::ConfChange swap{
        raft::Transition::joint_implicit,
        {{raft::ChangeKind::add_voter, other.id}, {raft::ChangeKind::add_learner, member.id}},
        {}};
    cluster.setup.raft.send_unbounded(replica::ChangeMembers{swap, {}});
  }
  return {Code::conflict, member.name + " is passing its vote on; try again"};
}

}  // namespace

void remove_member(ClusterContext& cluster, const NodeName& node, Removal removal,
                   Reply<Done> reply) {
  const auto state = cluster.snapshot();
  auto object = state.get(member_key(node));
  if (!object) return reply.answer(Status(Code::not_found, "there is no member " + node));
  auto member = decode_member(store::body_of(*object));
  if (!member.ok()) {  // no verdict could be recorded for it
    member = cluster.directory.find(node).value_or(Member{.worker = true});
    member->dead = !cluster.is_up(node);
  }
  if (removal == Removal::gone && !member->dead)
    return reply.answer(
        Status(Code::conflict, node + " is not dead: stop it, wait a few seconds, and try again"));
  if (member->has_replica() && count_replicas(*cluster.directory.members()) < 2)
    return reply.answer(Status(Code::conflict, "the last member with a replica cannot leave"));
  if (!member->dead && may_be_only_voter(cluster, *member))
    return reply.answer(pass_vote_on(cluster, *member));
  log::Transaction transaction;
  put_removal(transaction, *object, member->pod_cidr);
  // A node that removes itself still needs the outcome of this transaction.
  if (node != cluster.name()) transaction.records.push_back(close_origin(state, node));
  cluster.propose(std::move(transaction), write_timeout, [reply](Result<store::Outcome> outcome) {
    if (!outcome.ok()) return reply.answer(outcome.status());
    auto status = store::to_status(*outcome);
    status.ok() ? reply.answer(Done{}) : reply.answer(status);
  });
}

}  // namespace shoal::cluster
