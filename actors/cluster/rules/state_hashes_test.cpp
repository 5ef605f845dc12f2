// Tables that show which replica is wrong. "1:a 2:a 3:b" lists members by id with their hashes at
// one entry.
#include "actors/cluster/rules/state_hashes.hpp"

#include <gtest/gtest.h>

#include <sstream>

namespace shoal::cluster {
namespace {

using Kind = HashComparison::Kind;

void say(StateHashes& reported, uint64_t index, const std::string& text) {
  std::istringstream in(text);
  for (std::string word; in >> word;)
    remember(reported, {std::stoul(word)}, {{index}, static_cast<uint64_t>(word.back())});
}

raft::Membership group(std::vector<MemberId> voters) {
  raft::Membership membership;
  membership.voters = std::move(voters);
  return membership;
}

TEST(StateHashes, are_compared_at_the_same_entry) {
  const struct {
    const char* reported;
    uint64_t self;
    Kind kind;
  } rows[] = {
      {"1:a 2:a 3:a", 1, Kind::none},
      {"1:a", 1, Kind::none},
      {"2:a 3:a", 1, Kind::none},  // this replica has not reached the entry
      // The third member finds this out itself.
      {"1:b 2:a 3:a", 1, Kind::wrong},
      {"1:a 2:a 3:b", 1, Kind::none},
      // The second has not reported yet.
      {"1:a 2:a 3:b", 3, Kind::wrong},
      {"1:a 3:b", 1, Kind::none},
      {"1:a 3:b", 3, Kind::none},
      {"1:a 2:b 3:c", 1, Kind::disputed},
      {"4:b 1:a 2:a", 4, Kind::wrong},  // a learner
      {"1:a 2:a 4:b", 1, Kind::none},
      {"1:a 9:b 8:b", 1, Kind::none},  // not members
  };
  auto three = group({{1}, {2}, {3}});
  three.learners = {{4}};
  for (const auto& row : rows) {
    StateHashes reported;
    say(reported, 8, row.reported);
    EXPECT_EQ(compare_hashes(reported, {row.self}, three).kind, row.kind)
        << row.reported << " of " << row.self;
  }
}

TEST(StateHashes, two_replicas_and_a_witness_cannot_decide_which_is_wrong) {
  auto two = group({{1}, {2}, {3}});
  two.witnesses = {{3}};
  StateHashes reported;
  say(reported, 8, "1:a 2:b");
  EXPECT_EQ(compare_hashes(reported, {1}, two), (HashComparison{Kind::disputed, {8}}));
  EXPECT_EQ(compare_hashes(reported, {2}, two), (HashComparison{Kind::disputed, {8}}));
}

TEST(StateHashes, a_joint_membership_needs_both_halves) {
  auto joint = group({{1}, {2}, {3}});
  joint.voters_outgoing = {{3}, {4}, {5}};
  StateHashes reported;
  say(reported, 8, "3:b 1:a 2:a");
  EXPECT_EQ(compare_hashes(reported, {3}, joint).kind, Kind::none);
  say(reported, 8, "4:a 5:a");
  EXPECT_EQ(compare_hashes(reported, {3}, joint).kind, Kind::wrong);
}

TEST(StateHashes, a_missing_report_is_awaited_until_the_next_compared_entry) {
  const auto three = group({{1}, {2}, {3}});
  StateHashes reported;
  say(reported, 8, "1:a 2:b");
  EXPECT_EQ(compare_hashes(reported, {1}, three), HashComparison{});
  say(reported, 16, "1:c");
  EXPECT_EQ(compare_hashes(reported, {1}, three), (HashComparison{Kind::disputed, {8}}));
  say(reported, 8, "3:b");
  EXPECT_EQ(compare_hashes(reported, {1}, three), (HashComparison{Kind::wrong, {8}}));
}

TEST(StateHashes, the_newest_are_kept_and_a_rebuilt_replica_replaces_its_own) {
  StateHashes reported;
  for (uint64_t index = 1; index <= state_hashes_kept + 3; ++index) say(reported, index, "1:a");
  EXPECT_EQ(reported[{1}].size(), state_hashes_kept);
  EXPECT_EQ(reported[{1}].front().index, LogIndex{4});
  say(reported, 9, "1:b");
  EXPECT_EQ(reported[{1}].size(), state_hashes_kept);
  say(reported, 1, "1:b");
  EXPECT_EQ(reported[{1}].front().index, LogIndex{4}) << "older than what is kept";
}

}  // namespace
}  // namespace shoal::cluster
