#include "actors/controllers/replicaset/replicaset.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/framework/slow_start.hpp"
#include "actors/controllers/replicaset/replication.hpp"
#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(ReplicaSet, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<ReplicaSetController>(), row<ReplicationController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(ReplicaSet, waits_while_too_many_of_its_pods_are_pending) {
  auto pending = std::make_shared<core::Pod>(), running = std::make_shared<core::Pod>();
  pending->status.phase = "Pending", running->status.phase = "Running";
  core::PodTemplateSpec pod;
  EXPECT_EQ(new_pods_max(pod, std::vector(pending_pods_max - 3, pending)), 3u);
  EXPECT_GT(new_pods_max(pod, std::vector(pending_pods_max, running)), 1000u);
  pod.spec.containers.emplace_back().args = {std::string(1 << 20, 'x')};
  EXPECT_EQ(new_pods_max(pod, std::vector(64, running)), 7u);
  EXPECT_EQ(new_pods_max(pod, std::vector(64, pending)), 0u);
}

}  // namespace
}  // namespace shoal::controllers
