#include "actors/controllers/deployment/deployment.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/deployment/rollout.hpp"
#include "actors/controllers/replicaset/replicaset.hpp"
#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(Deployment, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<DeploymentController>(), row<ReplicaSetController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(TemplateHash, is_stable_for_equal_templates_and_changes_after_a_collision) {
  core::PodTemplateSpec pods;
  pods.metadata.labels["app"] = "web";
  auto labelled = pods;
  labelled.metadata.labels[template_hash_label] = "abc";
  EXPECT_EQ(template_hash(pods, 0), template_hash(labelled, 0));
  EXPECT_TRUE(same_template(pods, labelled));
  EXPECT_NE(template_hash(pods, 0), template_hash(pods, 1));
  auto other = pods;
  other.spec.nodeName = "n1";
  EXPECT_NE(template_hash(pods, 0), template_hash(other, 0));
  EXPECT_FALSE(same_template(pods, other));
  EXPECT_EQ(template_hash(pods, 0).find_first_not_of("bcdfghjklmnpqrstvwxz2456789"),
            std::string::npos);
}

// A rollout of 3 replicas, with an old ReplicaSet of each size.
class LargeNumbers : public ::testing::Test {
 protected:
  void begin(std::initializer_list<int32_t> sizes) {
    deployment_.spec.replicas = 3;
    rollout_.deployment = &deployment_;
    for (const int32_t size : sizes) rollout_.sets.emplace_back().next.spec.replicas = size;
  }

  apps::Deployment deployment_;
  Rollout rollout_;
};

TEST_F(LargeNumbers, the_largest_surge_starts_all_pods) {
  begin({});
  deployment_.spec.strategy.rollingUpdate.emplace().maxSurge = api::IntOrString(INT32_MAX);
  EXPECT_EQ(current_size(rollout_, 0), 3);
}

TEST_F(LargeNumbers, huge_old_sets_leave_no_room_for_new_pods) {
  begin({INT32_MAX, INT32_MAX});
  EXPECT_EQ(current_size(rollout_, 0), 0);
}

TEST_F(LargeNumbers, a_share_beyond_32_bits_stays_positive) {
  begin({1'000'000'000, 1});
  rollout_.sets[0].next.metadata.annotations[max_annotation] = "1";
  rollout_.sets[1].next.metadata.annotations[max_annotation] = "100";
  scale_proportionally(rollout_);
  EXPECT_EQ(rollout_.sets[0].replicas(), 4);
  EXPECT_EQ(rollout_.sets[1].replicas(), 0);
}

TEST_F(LargeNumbers, the_largest_revision_is_repeated) {
  begin({3});
  rollout_.sets[0].next.metadata.annotations[revision_annotation] = std::to_string(INT64_MAX);
  sync_revision(rollout_, true);
  EXPECT_EQ(revision_of(rollout_.sets.back().next), INT64_MAX);
}

}  // namespace
}  // namespace shoal::controllers
