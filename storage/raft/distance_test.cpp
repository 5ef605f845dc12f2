#include "storage/raft/distance.hpp"

#include <gtest/gtest.h>

namespace shoal::raft {
namespace {

TEST(Distance, the_allowance_is_zero_on_a_local_network_and_has_a_limit) {
  const std::pair<Duration, Duration> rows[] = {{0ms, 0ms},    {4ms, 0ms},    {5ms, 75ms},
                                                {20ms, 300ms}, {40ms, 570ms}, {80ms, 690ms},
                                                {200ms, 1s},   {5s, 1s}};
  for (const auto& [round_trip, allowance] : rows)
    EXPECT_EQ(allowance_for(round_trip), allowance) << round_trip / 1ms;
}

TEST(Distance, elections_follow_the_leader_and_a_majority_that_survives_a_failure) {
  struct Row {
    std::vector<int> round_trips_ms;  // from member 1 to the members 1, 2, ...
    size_t voters;                    // the first members
    uint64_t leader;
    int expected_ms;
  };
  const Row rows[] = {
      {{0}, 1, 1, 0},
      {{0, 900}, 1, 1, 0},             // a slow learner
      {{0, 1, 40}, 3, 1, 40},          // the far voter is needed if the near one fails
      {{0, 1, 1, 1, 900}, 5, 2, 1},    // one slow voter of five is not needed
      {{0, 1, 1, 1, 900}, 5, 5, 900},  // unless it leads
      {{0, 1, 1, 40, 80}, 5, 0, 40},
      {{0, 40}, 0, 2, 40},  // a new member knows no voters yet
  };
  for (const Row& row : rows) {
    Membership group;
    for (uint64_t id = 1; id <= row.voters; ++id) group.voters.push_back({id});
    const auto to = [&](MemberId id) -> Duration { return 1ms * row.round_trips_ms[id.value - 1]; };
    EXPECT_EQ(election_round_trip(group, {1}, {row.leader}, to), 1ms * row.expected_ms)
        << ::testing::PrintToString(row.round_trips_ms);
  }
}

}  // namespace
}  // namespace shoal::raft
