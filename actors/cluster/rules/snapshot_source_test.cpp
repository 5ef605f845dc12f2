#include "actors/cluster/rules/snapshot_source.hpp"

#include <gtest/gtest.h>

namespace shoal::cluster {
namespace {

using raft::ReplicaState;

// n1 leads the voters n1, n2 and n3; n4 is a learner that has caught up; n5 is new and needs a
// snapshot.
struct SourceGroup {
  raft::RaftStatus status;
  Members members;
  SourceCriteria criteria;

  SourceGroup() {
    status.id = {1};
    status.role = raft::Role::leader;
    status.first = {5000};
    status.last = {9000};
    status.membership.voters = {{1}, {2}, {3}};
    status.membership.learners = {{4}, {5}};
    for (uint64_t id = 1; id <= 5; ++id) {
      Member member;
      member.name = "n" + std::to_string(id);
      member.id = {id};
      members[member.name] = member;
      if (id == 1) continue;
      raft::PeerStatus peer;
      peer.id = {id};
      peer.state = id == 5 ? ReplicaState::snapshot : ReplicaState::replicate;
      peer.match = {id == 5 ? 0 : 9000 - id};
      peer.recently_active = true;
      status.peers.push_back(peer);
      criteria.reached.insert({id});
    }
    criteria.receiver = {5};
  }
  raft::PeerStatus& peer(uint64_t id) { return status.peers[id - 2]; }
  std::string source() const {
    const auto chosen = choose_source(status, members, criteria);
    return chosen ? "n" + std::to_string(chosen->value) : "the leader";
  }
};

TEST(ChooseSnapshotSource, prefers_learners_and_then_the_member_with_the_least_lag) {
  SourceGroup group;
  EXPECT_EQ(group.source(), "n4");
  group.members["n4"].dead = true;
  EXPECT_EQ(group.source(), "n2");
  group.peer(2).match = {8990};
  EXPECT_EQ(group.source(), "n3");
  group.peer(3).match = {8990};
  EXPECT_EQ(group.source(), "n2") << "the lower id";
}

TEST(ChooseSnapshotSource, unsuitable_members_are_not_chosen) {
  const std::pair<const char*, std::function<void(SourceGroup&)>> reasons[] = {
      {"dead", [](SourceGroup& g) { g.members["n4"].dead = true; }},
      {"stalled", [](SourceGroup& g) { g.members["n4"].stalled = true; }},
      {"a witness", [](SourceGroup& g) { g.members["n4"].witness = true; }},
      {"no member", [](SourceGroup& g) { g.members.erase("n4"); }},
      {"not in the group", [](SourceGroup& g) { g.status.membership.learners = {{5}}; }},
      {"no link", [](SourceGroup& g) { g.criteria.reached.erase({4}); }},
      {"not heard", [](SourceGroup& g) { g.peer(4).recently_active = false; }},
      {"itself being probed", [](SourceGroup& g) { g.peer(4).state = ReplicaState::probe; }},
      {"behind", [](SourceGroup& g) { g.peer(4).match = {9000 - source_lag_max - 1}; }},
      {"sending already", [](SourceGroup& g) { g.criteria.sending.insert({4}); }},
      {"asked before", [](SourceGroup& g) { g.criteria.tried.insert({4}); }},
      {"the receiver", [](SourceGroup& g) { g.criteria.receiver = {4}; }},
  };
  for (const auto& [why, make_so] : reasons) {
    SourceGroup group;
    make_so(group);
    EXPECT_EQ(group.source(), "n2") << why;
  }
  SourceGroup group;
  group.peer(4).match = {9000 - source_lag_max};
  EXPECT_EQ(group.source(), "n4") << "at the worker of being near";
}

TEST(ChooseSnapshotSource, the_leader_sends_if_no_other_member_can_or_all_have_failed) {
  SourceGroup group;
  group.criteria.tried = {{4}, {2}};
  EXPECT_EQ(group.source(), "the leader") << "two have been asked";
  SourceGroup alone;
  alone.criteria.reached = {{5}};
  EXPECT_EQ(alone.source(), "the leader");
  SourceGroup deposed;
  deposed.status.role = raft::Role::follower;
  EXPECT_EQ(deposed.source(), "the leader");
}

}  // namespace
}  // namespace shoal::cluster
