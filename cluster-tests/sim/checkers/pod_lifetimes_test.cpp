// Tests the checker with pods that are created and ended legally, and with each violation.

#include "cluster-tests/sim/checkers/pod_lifetimes.hpp"

#include <gtest/gtest.h>

namespace shoal::sim {
namespace {

class Lifetimes : public testing::Test {
 protected:
  Lifetimes() { pods.runs(pod); }
  std::string reported() const {
    return violations.empty() ? "" : violations.all().front().checker;
  }

  Violations violations;
  PodLifetimes pods{violations};
  ProtectedPod pod{"db-0", "p1", "n1"};
};

TEST_F(Lifetimes, a_pod_may_end_after_its_toleration) {
  pods.node_is("n1", false, 10s);
  pods.node_is("n1", false, 200s);
  pods.ended("p1", "was deleted", 310s);
  EXPECT_EQ(reported(), "");
}

TEST_F(Lifetimes, a_pod_that_ends_before_its_toleration_is_reported) {
  pods.node_is("n1", false, 10s);
  pods.ended("p1", "was deleted", 13s);
  EXPECT_EQ(reported(), "pod_outlives_short_fault");
}

TEST_F(Lifetimes, short_outages_do_not_add_up) {
  pods.node_is("n1", false, 10s);
  pods.node_is("n1", true, 200s);
  pods.node_is("n1", false, 201s);
  pods.ended("p1", "has failed", 400s);
  EXPECT_EQ(reported(), "pod_outlives_short_fault");
}

TEST_F(Lifetimes, the_removal_of_a_node_ends_only_its_own_pods) {
  pods.runs({"db-1", "p2", "n2"});
  pods.node_removed("n1");
  pods.ended("p1", "was deleted", 1s);
  EXPECT_EQ(reported(), "");
  pods.ended("p2", "was deleted", 1s);
  EXPECT_EQ(reported(), "pod_outlives_short_fault");
}

TEST_F(Lifetimes, a_new_node_with_the_same_name_may_restart_the_pods_of_the_old_one) {
  pods.node_removed("n1");
  pods.node_started("n1");
  pods.runs(pod);
  ++pod.restarts;
  pods.runs(pod);
  EXPECT_EQ(reported(), "");
}

TEST_F(Lifetimes, a_container_restarts_only_with_its_node) {
  pods.node_started("n1");
  pods.node_started("n2");
  pod.restarts = 1;
  pods.runs(pod);
  EXPECT_EQ(reported(), "");
  pod.restarts = 2;
  pods.runs(pod);
  EXPECT_EQ(reported(), "pod_outlives_short_fault");
}

TEST_F(Lifetimes, an_owner_that_creates_too_many_pods_is_reported) {
  Duration now{0};
  for (size_t i = 0; i < 3 * pods_per_minute_max; ++i, now += 1s) {
    pods.created("ReplicaSet web", now);
    pods.created("Job batch", now);
  }
  EXPECT_EQ(reported(), "");
  pods.created("Job batch", now - 1s);
  EXPECT_EQ(reported(), "pod_creation_is_bounded");
}

}  // namespace
}  // namespace shoal::sim
