#include "actors/controllers/pod_garbage/pod_garbage.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(PodGarbage, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<PodGarbageController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(PodGarbage, deletes_the_oldest_ended_pods_beyond_the_limit) {
  const std::vector<ControllerRow> rows{row<PodGarbageController>()};
  testing::Stage stage(rows);
  const auto pod = [](const std::string& name, const std::string& phase) {
    return "kind: Pod\nmetadata: {name: " + name + "}\nstatus: {phase: " + phase + "}\n";
  };
  ASSERT_EQ(stage.run("given\n" + pod("waits", "Pending") + "---\n" + pod("oldest", "Failed")), "");
  ASSERT_EQ(stage.run("advance 2s"), "");
  std::string others = "given\n" + pod("late", "Pending");
  for (size_t i = 1; i < ended_pods_max; ++i)
    others += "---\n" + pod("done-" + std::to_string(i), "Succeeded");
  ASSERT_EQ(stage.run(others), "");
  const auto exists = [&](const char* name) {
    stage.world().run_for(std::chrono::seconds(5));
    return bool(stage.world().model().view().get<core::Pod>("default", name));
  };
  EXPECT_TRUE(exists("oldest"));
  ASSERT_EQ(stage.run("status pod default/late\nphase: Succeeded"), "");
  EXPECT_FALSE(exists("oldest"));
  EXPECT_EQ(stage.world().model().view().list<core::Pod>("default").size(), ended_pods_max + 1);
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
