#include "node/network/api_address/rules/lease_election.hpp"

#include <gtest/gtest.h>

namespace shoal::network {
namespace {

struct LeaseElectionTest : testing::Test {
  using Step = LeaseElection::Step;
  using Outcome = LeaseElection::Outcome;

  Step after(Duration time) {
    now += time;
    return election.next(seen, now);
  }
  void commit(bool own, bool has_holder = true) {
    seen = {seen.revision + 1, own, own, has_holder, seen.fit};
  }
  // Returns the first step that is not a renewal.
  Step renewing_after(Duration time) {
    if (const Step step = after(time); step != Step::claim) return step;
    commit(true);
    return after(0s);
  }

  LeaseElection election;
  LeaseElection::Seen seen{.fit = true};
  MonoTime now{};
};

TEST_F(LeaseElectionTest, a_standby_waits_for_the_death_of_the_holder_or_for_the_expiry) {
  commit(false);
  EXPECT_EQ(after(0s), Step::wait);
  EXPECT_EQ(after(29s), Step::wait);
  EXPECT_EQ(after(1s), Step::claim);
  commit(false);
  EXPECT_EQ(after(0s), Step::wait);
  seen.holder_live = false;
  EXPECT_EQ(after(0s), Step::claim);
  seen.fit = false;
  EXPECT_EQ(after(0s), Step::wait);
}

TEST_F(LeaseElectionTest, a_node_that_cannot_renew_the_lease_runs_no_command) {
  seen = {.revision = 7, .holds = true, .holder_live = true, .fit = true};  // from before a restart
  EXPECT_EQ(after(0s), Step::claim);
  ++seen.revision;  // the replica applies an old renewal
  EXPECT_EQ(after(0s), Step::claim);
  now += 5s;
  commit(true);  // so late that a successor may exist
  EXPECT_EQ(after(0s), Step::claim);
  commit(true);
  EXPECT_EQ(after(0s), Step::run_command);
  election.command_ended(Outcome::succeeded, now);
  EXPECT_EQ(after(1h), Step::claim);
  EXPECT_FALSE(election.is_confirmed(now));
}

TEST_F(LeaseElectionTest, a_node_gives_up_after_three_failures_and_lets_others_go_first) {
  for (const Duration pause : {0s, 1s, 2s}) {
    EXPECT_EQ(renewing_after(pause), Step::run_command);
    EXPECT_EQ(after(0s), Step::wait);
    election.command_ended(Outcome::failed, now);
  }
  EXPECT_EQ(after(0s), Step::release);
  commit(false, false);
  EXPECT_EQ(after(0s), Step::wait);
  EXPECT_EQ(renewing_after(2s), Step::run_command);
  election.command_ended(Outcome::timed_out, now);
  EXPECT_EQ(after(0s), Step::release);
  EXPECT_FALSE(election.has_address());
}

TEST_F(LeaseElectionTest, an_owner_repeats_the_command_and_stays_if_that_fails) {
  EXPECT_EQ(renewing_after(0s), Step::run_command);
  election.command_ended(Outcome::succeeded, now);
  EXPECT_EQ(renewing_after(59s), Step::wait);
  EXPECT_EQ(renewing_after(1s), Step::run_command);
  election.command_ended(Outcome::timed_out, now);
  EXPECT_EQ(after(0s), Step::wait);
  EXPECT_TRUE(election.has_address());
  seen.fit = false;
  EXPECT_EQ(after(0s), Step::release);
}

}  // namespace
}  // namespace shoal::network
