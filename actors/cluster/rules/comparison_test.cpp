#include "actors/cluster/rules/comparison.hpp"

#include <gtest/gtest.h>

namespace shoal::cluster {
namespace {

TEST(Comparison, only_a_majority_makes_a_clock_wrong) {
  const WallTime now(1'800'000'000s), later = now + 72h;
  const GroupClocks three({now, later, now}, 3);
  EXPECT_EQ(three.agreed(), now);
  EXPECT_EQ(three.judge(now + 60s), ClockVerdict::agrees);
  EXPECT_EQ(three.judge(now + 63s), std::nullopt);
  EXPECT_EQ(three.judge(now - 66s), ClockVerdict::wrong);
  EXPECT_EQ(three.judge(later, true), ClockVerdict::wrong);
  EXPECT_EQ(GroupClocks({now}, 3).judge(now), std::nullopt);
  EXPECT_EQ(GroupClocks({now}, 1).judge(later, true), ClockVerdict::disputed);
  EXPECT_EQ(GroupClocks({now, later}, 2).judge(now), ClockVerdict::disputed);
  EXPECT_EQ(GroupClocks({now, later, later}, 5).judge(now), ClockVerdict::disputed);
}

TEST(Comparison, a_slow_disk_exceeds_both_limits) {
  const std::map<NodeName, Duration> times{{"a", 10ms}, {"b", 1ms}, {"c", 11ms}, {"unknown", 0ms}};
  EXPECT_EQ(much_faster(50ms, times), (std::vector<NodeName>{"b", "a"}));
  EXPECT_TRUE(much_faster(49ms, times).empty());
}

TEST(Comparison, a_port_fails_if_no_tester_reaches_it_and_another_node_serves) {
  const PortTest closed{"a", 80, "refused"};
  EXPECT_EQ(failing_ports("a", {closed, closed, {"b", 80, ""}}).size(), 1u);
  EXPECT_TRUE(failing_ports("a", {closed, {"a", 80, ""}, {"b", 80, ""}}).empty());
  EXPECT_TRUE(failing_ports("a", {closed, {"b", 80, "refused"}, {"b", 443, ""}}).empty());
}

}  // namespace
}  // namespace shoal::cluster
