#include "node/base/state/leadership_transfer.hpp"

#include <gtest/gtest.h>

namespace shoal::node {
namespace {

raft::PeerStatus peer(uint64_t id, uint64_t match, bool active = true) {
  raft::PeerStatus peer;
  peer.id = {id};
  peer.match = LogIndex{match};
  peer.recently_active = active;
  return peer;
}

raft::RaftStatus leading() {
  raft::RaftStatus status;
  status.id = {1};
  status.role = raft::Role::leader;
  status.membership.voters = {{1}, {2}, {3}};
  status.peers = {peer(1, 9), peer(2, 7), peer(3, 8), peer(4, 9)};
  return status;
}

TEST(NextLeader, is_the_other_voter_with_the_longest_log) {
  EXPECT_EQ(next_leader(leading()), MemberId{3});
}

TEST(NextLeader, is_never_a_silent_voter_or_a_learner) {
  auto status = leading();
  status.peers[2].recently_active = false;
  EXPECT_EQ(next_leader(status), MemberId{2});
  status.peers[1].recently_active = false;
  EXPECT_EQ(next_leader(status), std::nullopt);
}

TEST(NextLeader, is_unknown_to_a_follower) {
  auto status = leading();
  status.role = raft::Role::follower;
  EXPECT_EQ(next_leader(status), std::nullopt);
}

}  // namespace
}  // namespace shoal::node
