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
  testing::StoryRunner runner(rows);
  const auto pod = [](const std::string& name, const std::string& phase) {
    return "kind: Pod\nmetadata: {name: " + name + "}\nstatus: {phase: " + phase + "}\n";
  };
  ASSERT_EQ(runner.run("given\n" + pod("waits", "Pending") + "---\n" + pod("oldest", "Failed")),
            "");
  ASSERT_EQ(runner.run("advance 2s"), "");
  std::string others = "given\n" + pod("late", "Pending");
  for (size_t i = 1; i < ended_pods_max; ++i)
    others += "---\n" + pod("done-" + std::to_string(i), "Succeeded");
  ASSERT_EQ(runner.run(others), "");
  const auto exists = [&](const char* name) {
    runner.world().run_for(std::chrono::seconds(5));
    return bool(runner.world().model().view().get<core::Pod>("default", name));
  };
  EXPECT_TRUE(exists("oldest"));
  ASSERT_EQ(runner.run("status pod default/late\nphase: Succeeded"), "");
  EXPECT_FALSE(exists("oldest"));
  EXPECT_EQ(runner.world().model().view().list<core::Pod>("default").size(), ended_pods_max + 1);
}

// Returns the first operation for a ready pod whose Node was deleted this long ago.
std::optional<objects::Operation::Verb> verb_after(Duration absence, Membership membership) {
  auto pod = std::make_shared<core::Pod>();
  pod->spec.nodeName = "n1";
  pod->metadata.creationTimestamp = api::Time::from_unix_s(1);
  auto& ready = pod->status.conditions.emplace_back();
  ready.type = "Ready";
  ready.status = "True";
  FactTimes times;
  objects::Plan plan;
  for (const Duration passed : {Duration(), absence}) {
    const Inputs inputs{.now = WallTime(std::chrono::hours(1) + passed), .times = &times};
    times.begin_reconcile(inputs.now, MonoTime(passed), false);
    plan = PodGarbageController::reconcile(
        {.lost = {{pod, {}}}, .absent_nodes = {{"n1", membership}}}, inputs);
  }
  return plan.units.empty() ? std::nullopt : std::optional(plan.units[0].operations[0].verb);
}

TEST(PodGarbage, waits_only_for_a_node_that_can_register_again) {
  using enum objects::Operation::Verb;
  EXPECT_EQ(verb_after({}, Membership::former), remove);
  EXPECT_EQ(verb_after({}, Membership::current), std::nullopt);
  EXPECT_EQ(verb_after(absent_member_ready_max, Membership::current), update_status);
  EXPECT_EQ(verb_after(absent_node_grace, Membership::current), remove);
}

TEST(PodGarbage, waits_while_all_pods_that_fit_into_a_plan_are_young) {
  FactTimes times;
  Inputs inputs;
  inputs.times = &times;
  auto pod = std::make_shared<core::Pod>();
  pod->spec.nodeName = "absent";
  pod->metadata.creationTimestamp = api::Time::from_unix_ns(to_unix_ns(inputs.now));
  const auto plan = PodGarbageController::reconcile(
      {.lost = {{pod, {}}}, .more = true, .absent_nodes = {{"absent", Membership::none}}}, inputs);
  EXPECT_TRUE(plan.units.empty());
  EXPECT_EQ(plan.requeue_after, absent_node_grace);
}

}  // namespace
}  // namespace shoal::controllers
