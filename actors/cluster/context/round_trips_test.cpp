#include "actors/cluster/context/round_trips.hpp"

#include <gtest/gtest.h>

namespace shoal::cluster {
namespace {

// Returns the round trip in ms after each of these answers.
std::vector<int64_t> round_trips_after(const std::vector<int>& answers_ms) {
  RoundTrips round_trips;
  std::vector<int64_t> results;
  for (const int took_ms : answers_ms) {
    round_trips.note_answer("n2", took_ms * 1ms);
    results.push_back(round_trips.to("n2") / 1ms);
  }
  EXPECT_EQ(round_trips.allowance("n3"), Duration());
  return results;
}

TEST(RoundTrips, late_answers_on_a_local_network_do_not_count) {
  EXPECT_EQ(round_trips_after({900, 50, 1, 300, 300, 300, 300, 1}), std::vector<int64_t>(8, 0));
}

TEST(RoundTrips, a_longer_path_counts_after_five_answers_and_a_shorter_one_at_once) {
  EXPECT_EQ(round_trips_after({40, 280, 42, 80, 80, 80, 80, 80, 1}),
            (std::vector<int64_t>{0, 0, 40, 40, 40, 40, 40, 80, 1}));
}

}  // namespace
}  // namespace shoal::cluster
