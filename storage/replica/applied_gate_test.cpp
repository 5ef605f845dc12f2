#include "storage/replica/applied_gate.hpp"

#include <gtest/gtest.h>

namespace shoal::replica {
namespace {

MonoTime after_s(int seconds) {
  return MonoTime(std::chrono::seconds(seconds));
}

TEST(AppliedGate, a_wait_ends_when_its_index_is_applied) {
  AppliedGate gate;
  int reached = 0;
  gate.wait_index({5}, after_s(3), [&](bool ok) { reached += ok; });
  gate.wait_revision({9}, after_s(3), [&](bool ok) { reached += ok; });
  gate.advance({5}, {8});
  EXPECT_EQ(reached, 1);
  gate.advance({6}, {9});
  EXPECT_EQ(reached, 2);
  EXPECT_FALSE(gate.expire(after_s(0)));
}

TEST(AppliedGate, a_wait_for_an_index_that_never_comes_times_out) {
  AppliedGate gate;
  int refused = 0;
  gate.wait_revision({99'999}, after_s(3), [&](bool ok) { refused += !ok; });
  gate.wait_index({7}, after_s(4), [&](bool ok) { refused += !ok; });
  EXPECT_TRUE(gate.expire(after_s(2)));
  EXPECT_EQ(refused, 0);
  EXPECT_TRUE(gate.expire(after_s(3)));
  EXPECT_EQ(refused, 1);
  EXPECT_FALSE(gate.expire(after_s(4)));
  EXPECT_EQ(refused, 2);
}

}  // namespace
}  // namespace shoal::replica
