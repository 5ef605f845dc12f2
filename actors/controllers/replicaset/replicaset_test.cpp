#include "actors/controllers/replicaset/replicaset.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/framework/backpressure.hpp"
#include "actors/controllers/framework/slow_start.hpp"
#include "actors/controllers/testing/story.hpp"
#include "actors/controllers/testing/world.hpp"
#include "schema/kinds/coordination/coordination.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {
namespace {

TEST(ReplicaSet, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<ReplicaSetController>(), row<ReplicationController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(ReplicaSet, waits_while_too_many_of_its_pods_are_pending) {
  auto pending = std::make_shared<core::Pod>(), running = std::make_shared<core::Pod>();
  pending->status.phase = "Pending";
  running->status.phase = "Running";
  core::PodTemplateSpec pod;
  EXPECT_EQ(new_pods_max(pod, std::vector(pending_pods_max - 3, pending)), 3u);
  EXPECT_GT(new_pods_max(pod, std::vector(pending_pods_max, running)), 1000u);
  pod.spec.containers.emplace_back().args = {std::string(1 << 20, 'x')};
  EXPECT_EQ(new_pods_max(pod, std::vector(64, running)), 7u);
  EXPECT_EQ(new_pods_max(pod, std::vector(64, pending)), 0u);
}

void create_large_set(testing::World& world, const std::string& node) {
  apps::ReplicaSet set;
  set.metadata.namespace_ = "default";
  set.metadata.name = "web";
  set.spec.replicas = starting_pods_max + 600;
  set.spec.template_.metadata.labels["app"] = "web";
  set.spec.selector.emplace().matchLabels = set.spec.template_.metadata.labels;
  set.spec.template_.spec.nodeName = node;
  auto& container = set.spec.template_.spec.containers.emplace_back();
  container.name = "main";
  container.image = "web";
  world.model().put(objects::View::kind_of<apps::ReplicaSet>(), schema::Box::of(set));
}

TEST(ReplicaSet, waits_for_bound_pods_only_if_their_node_has_an_agent) {
  const auto pods_on = [](const std::string& node) {
    const ControllerRow rows[] = {row<ReplicaSetController>()};
    testing::World world(rows);
    world.run_for(1s);
    coordination::Lease lease;
    lease.metadata.namespace_ = "kube-node-lease";
    lease.metadata.name = "with-agent";
    world.model().put(objects::View::kind_of<coordination::Lease>(), schema::Box::of(lease));
    create_large_set(world, node);
    world.run_for(no_start_max * 9 / 10);
    return world.model().view().snapshot().count("/pods/");
  };
  EXPECT_EQ(pods_on("with-agent"), starting_pods_max);
  EXPECT_EQ(pods_on("without-agent"), starting_pods_max + 600);
}

// Pods that had to wait must not cause the backoff for pods that disappear.
TEST(ReplicaSet, waits_only_briefly_for_a_scheduler_that_does_nothing) {
  const ControllerRow rows[] = {row<ReplicaSetController>()};
  testing::World world(rows);
  world.run_for(1s);
  create_large_set(world, "");
  const auto pods = [&] { return world.model().view().snapshot().count("/pods/"); };
  world.run_for(no_start_max / 2);
  EXPECT_EQ(pods(), starting_pods_max);
  world.run_for(no_start_max + 200ms);
  EXPECT_EQ(pods(), starting_pods_max + 600);
  world.run_for(2s);
  for (const auto& event : world.model().view().list<core::Event>("default"))
    EXPECT_EQ(event->reason, "SuccessfulCreate");
}

}  // namespace
}  // namespace shoal::controllers
