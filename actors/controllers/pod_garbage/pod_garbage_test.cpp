#include "actors/controllers/pod_garbage/pod_garbage.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(PodGarbage, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<PodGarbageController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(PodGarbage, waits_while_all_pods_that_fit_into_a_plan_are_young) {
  FactTimes times;
  Inputs inputs;
  inputs.times = &times;
  auto pod = std::make_shared<core::Pod>();
  pod->spec.nodeName = "absent";
  pod->metadata.creationTimestamp = api::Time::from_unix_ns(to_unix_ns(inputs.now));
  const auto plan = PodGarbageController::reconcile({.lost = {{pod, {}}}, .more = true}, inputs);
  EXPECT_TRUE(plan.units.empty());
  EXPECT_EQ(plan.look_again, absent_node_grace);
}

}  // namespace
}  // namespace shoal::controllers
