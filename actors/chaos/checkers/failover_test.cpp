// Tests each guarantee of failover with samples that keep it and samples that violate it.

#include "actors/chaos/checkers/failover.hpp"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

class Failover : public testing::Test {
 protected:
  Failover() { pass(10s); }
  void pass(Duration time) {
    for (const Duration end = state.now + time; state.now < end; state.now += 100ms)
      checker.sample(state);
  }
  std::string found() const { return violations.empty() ? "" : violations.all().front().checker; }

  Violations violations;
  FailoverChecker checker{violations};
  ClusterSample state{.nodes = {{"n1"}, {"n2"}, {"n3"}}};
  NodeSample& n1 = state.nodes[0];
  NodeSample& n2 = state.nodes[1];
};

TEST_F(Failover, a_dead_node_that_is_noticed_in_time_passes) {
  n1 = {"n1", Health::dead, true, false, true};
  pass(dead_noticed_max);
  n1 = {"n1", Health::dead, false, true, false};
  pass(10s);
  EXPECT_EQ(found(), "");
  EXPECT_EQ(checker.deaths_checked(), 1u);
  EXPECT_EQ(violations.total("dead_node_is_noticed").checks, 1u);
}

TEST_F(Failover, a_dead_node_that_stays_ready_is_reported) {
  n1.health = Health::dead;
  pass(dead_noticed_max + 100ms);
  EXPECT_EQ(found(), "dead_node_is_noticed");
}

TEST_F(Failover, a_dead_node_that_stays_in_an_endpoint_is_reported) {
  n1 = {"n1", Health::dead, false, true, true};
  pass(dead_noticed_max + 100ms);
  EXPECT_EQ(found(), "dead_node_is_noticed");
}

TEST_F(Failover, only_calm_time_counts) {
  n1.health = Health::dead;
  state.waiting = {"pod web-1 has no node"};
  state.calm = false;
  pass(20s);
  state.calm = true;
  pass(2s);
  EXPECT_EQ(found(), "");
  pass(2s);
  EXPECT_EQ(found(), "dead_node_is_noticed");
}

TEST_F(Failover, a_living_node_that_stays_dead_is_reported) {
  n1 = {"n1", Health::dead, false, true};
  pass(4s);
  n1 = {"n1", Health::healthy, true, true};
  pass(return_noticed_max);
  EXPECT_EQ(found(), "");
  pass(100ms);
  EXPECT_EQ(found(), "living_node_is_alive");
}

TEST_F(Failover, a_living_node_that_is_not_ready_is_reported) {
  n1.ready = false;
  pass(100ms);
  EXPECT_EQ(found(), "living_node_is_alive");
}

TEST_F(Failover, only_a_node_that_was_absent_may_be_declared_dead) {
  n1.health = Health::dead;
  pass(2s);
  checker.declared_dead("n1", state.now);
  n1.health = Health::healthy;
  pass(1s);
  checker.declared_dead("n1", state.now);
  EXPECT_EQ(found(), "");
  checker.declared_dead("n2", state.now);
  EXPECT_EQ(found(), "living_node_is_alive");
}

TEST_F(Failover, work_that_waits_for_an_impaired_minority_is_reported) {
  n2.health = Health::impaired;
  for (int generation = 1; generation <= 3; ++generation) {
    state.waiting = {"Deployment web is observed at generation " + std::to_string(generation)};
    pass(progress_max);
  }
  EXPECT_EQ(found(), "");
  pass(100ms);
  EXPECT_EQ(found(), "controllers_progress");
}

}  // namespace
}  // namespace shoal::chaos
