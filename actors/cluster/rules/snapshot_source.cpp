#include "actors/cluster/rules/snapshot_source.hpp"

#include <tuple>

namespace shoal::cluster {
namespace {

bool may_send(const raft::RaftStatus& status, const Members& members, const raft::PeerStatus& peer,
              const SourceCriteria& criteria) {
  const auto* member = find_member(members, peer.id);
  if (!member || member->dead || member->stalled || !member->has_replica()) return false;
  if (peer.id == criteria.receiver || !status.membership.contains(peer.id)) return false;
  if (criteria.tried.contains(peer.id) || criteria.sending.contains(peer.id)) return false;
  return criteria.reached.contains(peer.id) && peer.recently_active &&
         peer.state == raft::ReplicaState::replicate &&
         peer.match.value + source_lag_max >= status.last.value;
}

}  // namespace

std::optional<MemberId> choose_source(const raft::RaftStatus& status, const Members& members,
                                      const SourceCriteria& criteria) {
  if (status.role != raft::Role::leader || criteria.tried.size() >= delegates_max)
    return std::nullopt;
  const raft::PeerStatus* best = nullptr;
  // Learners are preferred, because their disks do not delay commits. Among equals, the member
  // closest to the end of the log is chosen, then the one with the lowest id.
  auto rank = [&](const raft::PeerStatus& peer) {
    return std::tuple(status.membership.is_voter(peer.id), status.last.value - peer.match.value,
                      peer.id);
  };
  for (const auto& peer : status.peers) {
    if (!may_send(status, members, peer, criteria)) continue;
    if (!best || rank(peer) < rank(*best)) best = &peer;
  }
  return best ? std::optional(best->id) : std::nullopt;
}

}  // namespace shoal::cluster
