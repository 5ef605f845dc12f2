// A voter returns with an old copy of its disk, as after the restore of a virtual machine.
#include <gtest/gtest.h>

#include "storage/raft/testing/network.hpp"

namespace shoal::raft {
namespace {

constexpr MemberId old_leader{1}, restored{2}, bystander{3};

struct RollbackGroup : testing::Network {
  explicit RollbackGroup(bool witness) {
    Membership all{{old_leader, restored, bystander}, {}, {}, {}, {}, false};
    if (witness) all.witnesses = {bystander};
    for (MemberId id : all.voters) add({.id = id, .seed = id.value}, all);
  }
  Raft& raft(MemberId id) { return *node(id).raft; }
  void run(int ticks) {
    for (int i = 0; i < ticks; ++i) {
      for (auto& [id, each] : nodes()) {
        if (each.raft) each.raft->tick();
        turn(id);
      }
      for (int delivered = 0; !in_flight().empty(); ++delivered) {
        ASSERT_LT(delivered, 1000) << "the members answer each other without end";
        deliver_first();
      }
    }
  }
  void deliver_first() {
    const Message message = in_flight().front();
    in_flight().pop_front();
    deliver(message);
  }
  void elect(MemberId id) {
    raft(id).campaign();
    run(2);
    ASSERT_TRUE(raft(id).is_leader());
  }
  void write(MemberId id, int entries) {
    for (int i = 0; i < entries; ++i) ASSERT_TRUE(raft(id).propose(Bytes::copy("x")).ok());
    run(2);
  }
  void copy_disk() {
    disk = node(restored).disk;
    state = node(restored).applied;
  }
  void roll_back() {
    crash(restored);
    node(restored).disk = disk;
    node(restored).applied = state;
    restart(restored);
  }
  // The restored member gets one heartbeat, and its answers are lost.
  void one_heartbeat() {
    raft(old_leader).tick();
    turn(old_leader);
    for (size_t left = in_flight().size(); left > 0; --left) deliver_first();
    in_flight().clear();
  }
  // Returns whether the restored member grants a pre-vote or a vote to a log that ends at `last`.
  bool grants_vote(LogIndex last) {
    const auto is_grant = [](const Message& each) {
      return !each.reject &&
             (each.type == MessageType::pre_vote_reply || each.type == MessageType::vote_reply);
    };
    raft(restored).forget_leader();
    const Term next = raft(restored).term().next();
    for (const MessageType type : {MessageType::pre_vote, MessageType::vote})
      deliver({type, bystander, restored, next, last, Term{1}});
    const bool granted = std::ranges::any_of(in_flight(), is_grant);
    in_flight().clear();
    return granted;
  }
  void expect_no_leader(int ticks) {
    for (int i = 0; i < ticks; ++i) {
      run(1);
      ASSERT_FALSE(raft(restored).is_leader() || raft(bystander).is_leader());
    }
  }
  // Entries are committed with the help of the restored member, which then loses them.
  void lose_acknowledged_entries() {
    elect(old_leader);
    copy_disk();
    write(old_leader, 3);
    committed = raft(old_leader).committed();
    roll_back();
  }

  testing::MemoryDisk disk;
  SnapshotMeta state;
  LogIndex committed;
};

TEST(Rollback, the_voter_catches_up_with_the_same_leader) {
  for (int variant = 0; variant < 16; ++variant) {
    RollbackGroup group(variant & 1);
    group.lose_acknowledged_entries();
    const Term term = group.raft(old_leader).term();
    if (variant & 2) group.raft(old_leader).report_unreachable(restored);
    if (variant & 4) group.compact(old_leader, group.committed);
    if (variant & 8) group.write(old_leader, 1);
    group.run(3);
    EXPECT_EQ(group.node(restored).applied.index, group.raft(old_leader).committed()) << variant;
    EXPECT_EQ(group.raft(old_leader).term(), term) << variant;
    EXPECT_EQ(group.violation(), "") << variant;
  }
}

TEST(Rollback, the_voter_elects_no_log_that_lacks_the_lost_entries) {
  for (int variant = 0; variant < 4; ++variant) {
    RollbackGroup group(variant & 1);
    group.cut(old_leader, bystander);
    group.lose_acknowledged_entries();
    group.one_heartbeat();
    group.crash(old_leader);
    if (variant & 2) {
      group.crash(restored);
      group.restart(restored);
    }
    group.expect_no_leader(300);
    group.restart(old_leader);  // it still reaches only the restored member
    group.run(1000);
    EXPECT_GT(group.node(restored).applied.index, group.committed);
    EXPECT_EQ(group.violation(), "");
  }
}

TEST(Rollback, the_group_survives_the_leader_if_the_third_voter_has_the_entries) {
  for (const bool witness : {false, true}) {
    RollbackGroup group(witness);
    group.lose_acknowledged_entries();
    group.one_heartbeat();
    group.crash(old_leader);
    group.run(100);
    EXPECT_GT(group.node(restored).applied.index, group.committed);
    EXPECT_EQ(group.violation(), "");
  }
}

TEST(Rollback, the_voter_gives_no_vote_before_it_has_caught_up) {
  for (const bool refused_before : {false, true}) {
    RollbackGroup group(false);
    group.lose_acknowledged_entries();
    if (refused_before) {  // the leader resets its `match` before it sends a heartbeat
      group.deliver({.type = MessageType::append_reply,
                     .from = restored,
                     .to = old_leader,
                     .term = Term{1},
                     .index = group.committed,
                     .reject = true});
      group.in_flight().clear();
    }
    group.one_heartbeat();
    EXPECT_FALSE(group.grants_vote(group.committed));
    group.crash(restored);
    group.restart(restored);
    EXPECT_FALSE(group.grants_vote(group.committed));
  }
}

TEST(Rollback, a_voter_that_has_caught_up_or_is_only_behind_votes) {
  RollbackGroup caught_up(false);
  caught_up.lose_acknowledged_entries();
  caught_up.run(3);
  EXPECT_TRUE(caught_up.grants_vote(caught_up.committed));

  RollbackGroup behind(false);
  behind.elect(old_leader);
  behind.cut(old_leader, restored);
  behind.write(old_leader, 3);
  behind.heal();
  behind.one_heartbeat();
  EXPECT_TRUE(behind.grants_vote(behind.raft(old_leader).committed()));
}

TEST(Rollback, a_voter_that_needs_a_snapshot_at_last_votes_for_a_complete_log) {
  RollbackGroup group(false);
  group.lose_acknowledged_entries();
  group.one_heartbeat();
  group.compact(bystander, group.committed);
  group.crash(bystander);  // it would otherwise still have the entries in memory
  group.restart(bystander);
  group.crash(old_leader);
  group.expect_no_leader(100);
  group.run(200);
  EXPECT_GT(group.node(restored).applied.index, group.committed);
  EXPECT_EQ(group.violation(), "");
}

TEST(Rollback, a_rejection_tells_a_candidate_of_the_commit_before_any_leader_does) {
  for (const MemberId candidate : {restored, bystander}) {
    RollbackGroup group(false);
    group.elect(old_leader);
    group.cut(old_leader, bystander);
    group.lose_acknowledged_entries();
    group.crash(old_leader);
    group.restart(old_leader);
    group.heal();
    group.raft(bystander).forget_leader();
    group.raft(candidate).campaign();
    group.turn(candidate);
    while (!group.in_flight().empty()) group.deliver_first();
    EXPECT_FALSE(group.raft(candidate).is_leader());
    group.run(200);
    EXPECT_GT(group.node(candidate).applied.index, group.committed);
    EXPECT_EQ(group.violation(), "");
  }
}

TEST(Rollback, a_heartbeat_does_not_commit_entries_that_were_replaced_after_the_copy) {
  RollbackGroup group(false);
  group.elect(restored);
  group.cut(restored, old_leader);
  group.cut(restored, bystander);
  group.write(restored, 5);
  group.copy_disk();
  group.raft(bystander).forget_leader();
  group.elect(old_leader);
  group.heal();
  group.write(old_leader, 2);
  ASSERT_EQ(group.node(restored).applied.index, group.raft(old_leader).committed());
  group.roll_back();
  group.run(3);
  EXPECT_EQ(group.violation(), "");
  EXPECT_EQ(group.node(restored).applied, group.node(old_leader).applied);
}

}  // namespace
}  // namespace shoal::raft
