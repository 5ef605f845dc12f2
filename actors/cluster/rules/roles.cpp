#include "actors/cluster/rules/roles.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace shoal::cluster {
namespace {

using Change = std::optional<raft::ConfChange>;
using raft::ChangeKind;

struct RaftGroup {
  const Members& members;
  const raft::RaftStatus& status;

  // Whether this id does not belong in the Raft group.
  bool stranger(MemberId id) const {
    auto* member = find_member(members, id);
    return !member || member->worker;
  }
  bool dead(MemberId id) const { return stranger(id) || find_member(members, id)->dead; }
  // Alive, not stalled, and close to the end of the log.
  bool hot(MemberId id) const {
    if (id == status.id) return true;
    for (const auto& peer : status.peers) {
      if (peer.id != id) continue;
      return !dead(id) && !find_member(members, id)->stalled && peer.recently_active &&
             peer.state == raft::ReplicaState::replicate &&
             peer.match.value + hot_lag_entries >= status.committed.value;
    }
    return false;
  }
  std::string zone(MemberId id) const {
    auto* member = find_member(members, id);
    return member ? member->zone : "";
  }
  // Returns the number of these members in each zone.
  std::map<std::string, size_t> zones(const std::vector<MemberId>& ids) const {
    std::map<std::string, size_t> out;
    for (MemberId id : ids) ++out[zone(id)];
    return out;
  }
  // Returns the first candidate from the zone with the fewest members in `placed`.
  MemberId emptiest(const std::vector<MemberId>& candidates,
                    const std::vector<MemberId>& placed) const {
    auto counts = zones(placed);
    return *std::min_element(candidates.begin(), candidates.end(), [&](MemberId a, MemberId b) {
      return counts[zone(a)] < counts[zone(b)];
    });
  }
  std::vector<MemberId> living_voters() const {
    auto out = status.membership.voters;
    std::erase_if(out, [this](MemberId id) { return dead(id); });
    return out;
  }
  std::vector<MemberId> hot_learners() const {
    std::vector<MemberId> out;
    for (MemberId id : status.membership.learners)
      if (hot(id)) out.push_back(id);
    return out;
  }
  size_t replicas() const { return count_replicas(members); }
  // Returns the witness in the Raft group, or else the first one that is alive, if any.
  MemberId witness() const {
    for (MemberId id : status.membership.witnesses)
      if (!dead(id)) return id;
    for (const auto& [name, member] : members)
      if (member.witness && !member.dead) return member.id;
    const auto& witnesses = status.membership.witnesses;
    return witnesses.empty() ? MemberId{} : witnesses.front();
  }
  // With only two replicas, a third voter is needed to survive the loss of one.
  bool wants_witness() const { return replicas() == 2 && witness(); }
  size_t voters_wanted() const { return wants_witness() ? 3 : cluster::voters_wanted(replicas()); }
};

Change one(ChangeKind kind, MemberId id) {
  return raft::ConfChange{raft::Transition::automatic, {{kind, id}}, {}};
}

// First removes nodes from the Raft group that have left, lost their log or become workers.
Change drop_strangers(const RaftGroup& group) {
  for (MemberId id : group.status.membership.members())
    if (group.stranger(id) && id != group.status.id) return one(ChangeKind::remove, id);
  return {};
}

Change add_learner(const RaftGroup& group) {
  if (group.status.membership.members().size() >= replicas_max) return {};
  std::vector<MemberId> others;
  for (const auto& [name, member] : group.members)
    if (!member.dead && member.has_replica() && !group.status.membership.contains(member.id))
      others.push_back(member.id);
  if (others.empty()) return {};
  return one(ChangeKind::add_learner, group.emptiest(others, group.status.membership.members()));
}

Change replace_dead(const RaftGroup& group) {
  const auto& voters = group.status.membership.voters;
  for (MemberId id : voters) {
    if (id == group.status.id || !group.dead(id) || group.status.membership.is_witness(id))
      continue;
    auto hot = group.hot_learners();
    if (!hot.empty())
      return raft::ConfChange{raft::Transition::joint_implicit,
                              {{ChangeKind::add_voter, group.emptiest(hot, group.living_voters())},
                               {ChangeKind::add_learner, id}},
                              {}};
    if (voters.size() > 3) return one(ChangeKind::add_learner, id);
  }
  return {};
}

raft::ConfChange joint(std::vector<raft::MemberChange> changes) {
  return {raft::Transition::joint_implicit, std::move(changes), {}};
}

// A witness votes only while there are exactly two replicas. It is added together with the second
// voter, and removed when a third replica becomes a voter, so there are never two voters.
Change place_witness(const RaftGroup& group) {
  const auto& membership = group.status.membership;
  const MemberId wanted = group.wants_witness() ? group.witness() : MemberId{};
  const size_t voting = membership.voters.size() - membership.witnesses.size();
  const auto hot = group.hot_learners();
  for (MemberId id : membership.witnesses) {
    if (id == wanted) return {};
    if (wanted) return joint({{ChangeKind::add_witness, wanted}, {ChangeKind::remove, id}});
    if (group.replicas() < 2) return one(ChangeKind::remove, id);
    if (!hot.empty())
      return joint({{ChangeKind::add_voter, hot.front()}, {ChangeKind::remove, id}});
    return {};
  }
  if (!wanted) return {};
  if (voting == 2) return one(ChangeKind::add_witness, wanted);
  if (voting == 1 && !hot.empty())
    return joint({{ChangeKind::add_voter, hot.front()}, {ChangeKind::add_witness, wanted}});
  return {};
}

// Adds all missing voters at once, so that the number of voters never is two.
Change promote(const RaftGroup& group, size_t wanted) {
  size_t voters = group.status.membership.voters.size();
  auto hot = group.hot_learners();
  if (voters >= wanted || hot.empty()) return {};
  size_t missing = wanted - voters;
  if (voters == 1 && hot.size() < missing) {
    if (hot.size() < 2) return {};
    missing = 2;
  }
  raft::ConfChange change;
  for (auto voting = group.living_voters(); !hot.empty() && change.changes.size() < missing;) {
    const MemberId next = group.emptiest(hot, voting);
    change.changes.push_back({ChangeKind::add_voter, next});
    voting.push_back(next);
    std::erase(hot, next);
  }
  return change;
}

// If both of two voters are needed, neither may fail. One of them therefore becomes a learner.
Change demote(const RaftGroup& group, size_t wanted) {
  const auto& voters = group.status.membership.voters;
  if (voters.size() <= wanted || wanted != 1) return {};
  for (MemberId id : voters)
    if (id != group.status.id && !group.dead(id)) return one(ChangeKind::add_learner, id);
  return {};
}

}  // namespace

size_t voters_wanted(size_t replicas) {
  return replicas < 3 ? 1 : replicas < 5 ? 3 : replicas < 9 ? 5 : 7;
}

Change decide_membership(const Members& members, const raft::RaftStatus& status) {
  RaftGroup group{members, status};
  // Wait until the leader has written its own member record.
  if (status.membership.joint() || !find_member(members, status.id)) return {};
  const size_t wanted = group.voters_wanted();
  if (auto change = replace_dead(group)) return change;
  if (auto change = drop_strangers(group)) return change;
  if (auto change = add_learner(group)) return change;
  if (auto change = place_witness(group)) return change;
  if (auto change = promote(group, wanted)) return change;
  return demote(group, wanted);
}

Change decide_spread(const Members& members, const raft::RaftStatus& status) {
  RaftGroup group{members, status};
  const auto& membership = status.membership;
  if (membership.learners.empty() || !membership.witnesses.empty()) return {};
  if (decide_membership(members, status) || membership.joint()) return {};
  for (MemberId id : membership.members())
    if (group.dead(id) || !group.hot(id)) return {};
  auto counts = group.zones(membership.voters);
  const MemberId in = group.emptiest(membership.learners, membership.voters);
  MemberId out;  // from the zone with the most voters
  for (MemberId id : membership.voters)
    if (id != status.id && (!out || counts[group.zone(id)] > counts[group.zone(out)])) out = id;
  if (!out || counts[group.zone(out)] < counts[group.zone(in)] + 2) return {};
  return joint({{ChangeKind::add_voter, in}, {ChangeKind::add_learner, out}});
}

Change SpreadDelay::due(Change wanted, MonoTime now) {
  if (!wanted || !wanted_ || wanted->changes != wanted_->changes) {
    wanted_ = std::move(wanted);
    since_ = now;
  }
  if (!wanted_ || now - since_ < wait_) return {};
  return std::exchange(wanted_, std::nullopt);
}

bool settled(const Members& members, const raft::RaftStatus& status) {
  RaftGroup group{members, status};
  const auto& membership = status.membership;
  if (membership.joint() || drop_strangers(group) || add_learner(group)) return false;
  for (MemberId id : membership.voters)
    if (group.dead(id)) return false;
  return membership.voters.size() == group.voters_wanted() &&
         membership.witnesses.empty() != group.wants_witness();
}

}  // namespace shoal::cluster
