// Measures how many milliseconds the surviving members need to elect a leader. Time is simulated:
// each message and each save has a delay, and each survivor gets evidence of the leader's death at
// its own time.
#include <gtest/gtest.h>

#include "schema/base/random.hpp"
#include "storage/raft/testing/timed_network.hpp"

namespace shoal::raft {
namespace {

using testing::TimedNetwork;

constexpr MemberId first{1};

// A group whose leader, member 1, was killed some time after its last heartbeat.
struct KilledLeader : TimedNetwork {
  KilledLeader(int size, uint64_t seed, Delays delays) : TimedNetwork(size, seed, delays) {
    campaign(first);
    run_for(1000);
    EXPECT_TRUE(network().node(first).raft->is_leader()) << "seed " << seed;
    run_for(static_cast<int>(Random(seed).below(50)));
    kill(first);
  }
};

// Returns the time in ms until a member leads and has committed an entry in its term.
int elected_within(TimedNetwork& group, int limit) {
  for (int waited = 0; waited < limit; ++waited) {
    if (group.working_leader()) return waited;
    group.run_for(1);
  }
  return limit;
}

TEST(ElectionTime, three_members_learn_of_the_leaders_death_in_any_order) {
  for (int second = 0; second <= 12; ++second) {
    for (int third = 0; third <= 12; ++third) {
      for (uint64_t seed = 1; seed <= 12; ++seed) {
        KilledLeader group(3, seed, {.message_max = 5, .save_max = 5});
        group.refuse_at({2}, first, second);
        group.refuse_at({3}, first, third);
        // After both survivors have evidence: one waits for its turn (4 ms), then three round trips
        // (30 ms) and three saves (15 ms).
        const int limit = std::max(second, third) + 54;
        EXPECT_LT(elected_within(group, limit), limit)
            << "evidence after " << second << " and " << third << " ms, seed " << seed;
      }
    }
  }
}

TEST(ElectionTime, five_and_seven_members_with_evidence_at_any_time) {
  int worst = 0;
  for (int size : {5, 7}) {
    for (uint64_t seed = 1; seed <= 400; ++seed) {
      KilledLeader group(size, seed, {.message_max = 5, .save_max = 5});
      Random random(seed);
      for (int id = 2; id <= size; ++id)
        group.refuse_at({static_cast<uint64_t>(id)}, first, static_cast<int>(random.below(10)));
      const int took = elected_within(group, 200);
      worst = std::max(worst, took);
      EXPECT_LT(took, 100) << size << " members, seed " << seed;
    }
  }
  RecordProperty("worst_ms", worst);
}

TEST(ElectionTime, slow_disks_add_their_latency_but_cause_no_second_candidacy) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    KilledLeader group(3, seed, {.message_max = 2, .save_max = 40});
    group.refuse_at({2}, first, static_cast<int>(seed % 4));
    group.refuse_at({3}, first, static_cast<int>(seed % 7));
    EXPECT_LT(elected_within(group, 400), 150) << "seed " << seed;
    EXPECT_LE(group.highest_term().value, 3u) << "seed " << seed;
  }
}

TEST(ElectionTime, the_leader_and_then_a_candidate_die_in_a_group_of_five) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    KilledLeader group(5, seed, {.message_max = 5, .save_max = 5});
    for (uint64_t id = 2; id <= 5; ++id) group.refuse_at({id}, first, static_cast<int>(id));
    group.run_for(static_cast<int>(seed % 40));
    group.kill({2});
    for (uint64_t id = 3; id <= 5; ++id) group.refuse_at({id}, {2}, static_cast<int>(id));
    EXPECT_LT(elected_within(group, 400), 110) << "seed " << seed;
  }
}

TEST(ElectionTime, a_silent_leader_is_replaced_within_the_time_out_and_a_split_costs_little) {
  int worst = 0;
  for (uint64_t seed = 1; seed <= 400; ++seed) {
    KilledLeader group(3, seed, {.message_max = 5, .save_max = 5});
    const int took = elected_within(group, 1000);
    worst = std::max(worst, took);
    EXPECT_LT(took, 480) << "seed " << seed;
  }
  RecordProperty("worst_ms", worst);
}

TEST(ElectionTime, an_immediate_restart_of_the_leader_does_not_delay_the_election) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    KilledLeader group(3, seed, {.message_max = 5, .save_max = 5});
    group.refuse_at({2}, first, 1);
    group.refuse_at({3}, first, static_cast<int>(2 + seed % 20));
    group.restart_at(first, 5);
    EXPECT_LT(elected_within(group, 400), 100) << "seed " << seed;
  }
}

// Cuts the leader off for this time, as if it got no CPU.
void starve_leader(TimedNetwork& group, int ms) {
  const MemberId leader = group.working_leader();
  for (uint64_t id = 1; id <= 3; ++id) group.network().cut(leader, {id});
  group.run_for(ms);
  group.network().heal();
}

int time_to_replace_leader(TimedNetwork& group) {
  const MemberId leader = group.working_leader();
  EXPECT_TRUE(leader);
  group.kill(leader);
  const int took = elected_within(group, 10'000);
  group.restart_at(leader, 1000);
  group.run_for(1100);
  for (auto& [id, node] : group.network().nodes())
    if (id != leader) node.raft->peer_link_up(leader);
  return took;
}

TEST(ElectionTime, the_timeout_grows_while_elections_repeat_and_shrinks_afterwards) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    TimedNetwork group(3, seed, {});
    for (int i = 0; i < 120; ++i) {
      group.run_for(3400);
      starve_leader(group, 600);
    }
    EXPECT_LT(group.highest_term().value, 25u) << "seed " << seed;
    group.run_for(160'000);
    EXPECT_LT(time_to_replace_leader(group), 480) << "seed " << seed;
  }
}

TEST(ElectionTime, real_failures_and_transfers_do_not_slow_the_next_failover) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    TimedNetwork group(3, seed, {});
    group.run_for(1000);
    for (int i = 0; i < 10; ++i) {
      const MemberId leader = group.working_leader();
      Raft& raft = *group.network().node(leader).raft;
      ASSERT_TRUE(raft.transfer_leadership({leader.value % 3 + 1}).ok());
      group.run_for(500);
      EXPECT_LT(time_to_replace_leader(group), 480) << "seed " << seed << ", failure " << i;
    }
  }
}

TEST(ElectionTime, a_network_that_is_slower_than_the_timeout_gets_a_stable_leader) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    TimedNetwork group(3, seed, {.message_max = 400, .save_max = 50});
    group.run_for(30'000);
    const Term term = group.highest_term();
    group.run_for(60'000);
    EXPECT_LE(group.highest_term().value, term.value + 4) << "seed " << seed;
    EXPECT_LT(elected_within(group, 10'000), 10'000) << "seed " << seed;
  }
}

TEST(ElectionTime, one_broken_link_never_deposes_a_leader) {
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    const int size = seed % 2 ? 3 : 5;
    TimedNetwork group(size, seed, {.message_max = 5, .save_max = 5});
    group.campaign(first);
    group.run_for(1000);
    const Term term = group.network().node(first).raft->term();
    group.network().cut(first, {2});
    group.refuse_at({2}, first, 1);
    for (int i = 0; i < 20; ++i) {
      group.run_for(100);
      ASSERT_TRUE(group.network().node(first).raft->is_leader()) << "seed " << seed;
    }
    group.network().heal();
    group.run_for(500);
    EXPECT_TRUE(group.network().node(first).raft->is_leader()) << "seed " << seed;
    EXPECT_EQ(group.highest_term(), term) << "seed " << seed;
    EXPECT_EQ(group.network().node({2}).raft->leader(), first) << "seed " << seed;
  }
}

}  // namespace
}  // namespace shoal::raft
