// Tests that every controller of the table must pass, with its scenario in testdata/<name>.txt.

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "actors/controllers/framework/slow_start.hpp"
#include "actors/controllers/table/controllers.hpp"
#include "actors/controllers/testing/properties.hpp"
#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

class EveryController : public ::testing::TestWithParam<size_t> {
 protected:
  const ControllerRow& row() const { return all_controllers()[GetParam()]; }
  testing::Scenario scenario() const {
    std::stringstream text;
    text << std::ifstream("testdata/" + std::string(row().name) + ".txt").rdbuf();
    auto kinds = row().primaries;
    // Some controllers find the objects that they act on through their namespace.
    for (const auto& kind : KindTable::built_in())
      if (text.str().find("# acts on " + std::string(kind.plural) + "\n") != std::string::npos)
        kinds.push_back(&kind);
    // The simulated kubelet needs its node.
    if (kinds.size() > 1) std::erase_if(kinds, [](auto* kind) { return kind->plural == "nodes"; });
    return {all_controllers(), text.str(), kinds};
  }
};

TEST_P(EveryController, has_a_scenario_that_converges_and_sees_its_own_writes) {
  EXPECT_FALSE(scenario().text.empty());
  EXPECT_EQ(testing::rest_and_see_own_writes(scenario()), "");
}
// Otherwise, the other tests would pass without testing the controller.
TEST_P(EveryController, is_needed_for_the_result_of_its_scenario) {
  std::vector<ControllerRow> others(all_controllers().begin(), all_controllers().end());
  others.erase(others.begin() + std::ptrdiff_t(GetParam()));
  auto without = scenario();
  without.rows = others;
  EXPECT_TRUE(testing::play(without).end_state != testing::play(scenario()).end_state);
}
TEST_P(EveryController, survives_one_trial_of_each_fault) {
  EXPECT_EQ(testing::try_each_fault_once(scenario()), "");
}
TEST_P(EveryController, may_crash_after_each_write) {
  EXPECT_EQ(testing::crash_after_each_write(scenario()), "");
}
TEST_P(EveryController, may_start_on_an_old_view) {
  EXPECT_EQ(testing::restart_with_an_old_view(scenario()), "");
}
TEST_P(EveryController, may_lose_notifications) {
  EXPECT_EQ(testing::lose_notifications(scenario()), "");
}
TEST_P(EveryController, may_be_notified_twice_late_or_never) {
  EXPECT_EQ(testing::repeat_and_reorder_notifications(scenario()), "");
}
TEST_P(EveryController, makes_progress_when_half_of_its_writes_conflict) {
  EXPECT_EQ(testing::half_of_all_writes_conflict(scenario()), "");
}
TEST_P(EveryController, does_nothing_twice_when_outcomes_are_unknown) {
  EXPECT_EQ(testing::lose_outcomes(scenario()), "");
}
TEST_P(EveryController, leaves_nothing_behind_when_owners_are_deleted_early) {
  EXPECT_EQ(testing::delete_owners_early(scenario()), "");
}
TEST_P(EveryController, treats_a_recreated_object_as_a_new_one) {
  EXPECT_EQ(testing::replace_by_namesakes(scenario()), "");
}
TEST_P(EveryController, reverts_its_changes_when_its_objects_are_reverted) {
  EXPECT_EQ(testing::return_to_first_version(scenario()), "");
}
TEST_P(EveryController, undoes_the_change_of_each_property) {
  EXPECT_EQ(testing::change_each_property_and_back(scenario()), "");
}
TEST_P(EveryController, does_not_overwrite_concurrent_updates) {
  EXPECT_EQ(testing::keep_concurrent_updates(scenario()), "");
}

size_t operations_in(const objects::Plan& plan, objects::Operation::Verb verb,
                     std::string_view plural) {
  size_t count = 0;
  for (const auto& unit : plan.units)
    for (const auto& each : unit.operations)
      count += each.verb == verb && each.kind->plural == plural;
  return count;
}

TEST_P(EveryController, asks_for_the_pods_that_it_creates_and_writes_its_status_while_it_waits) {
  static const ControllerRow* tested;
  static size_t asked, statuses;
  tested = &row();
  asked = 0;
  statuses = 0;
  std::vector<ControllerRow> rows(all_controllers().begin(), all_controllers().end());
  rows[GetParam()].reconcile = [](const objects::View& view, const ObjectName& name,
                                  const Inputs& inputs) {
    using Verb = objects::Operation::Verb;
    FactTimes times = *inputs.times;
    PodAllowance none;
    Inputs waiting = inputs;
    waiting.times = &times;
    waiting.new_pods = &none;
    const auto held = tested->reconcile(view, name, waiting);
    auto plan = tested->reconcile(view, name, inputs);
    EXPECT_EQ(operations_in(held, Verb::create, "pods"), 0u);
    EXPECT_EQ(operations_in(plan, Verb::create, "pods"), none.asked);
    asked += none.asked;
    if (none.asked > 0) statuses += operations_in(held, Verb::update_status, name.kind->plural);
    return plan;
  };
  auto watched = scenario();
  watched.rows = rows;
  (void)testing::play(watched);
  EXPECT_EQ(statuses > 0, asked > 0);
}

INSTANTIATE_TEST_SUITE_P(Table, EveryController,
                         ::testing::Range<size_t>(0, all_controllers().size()),
                         [](const auto& place) {
                           std::string name(all_controllers()[place.param].name);
                           std::replace(name.begin(), name.end(), '-', '_');
                           return name;
                         });

TEST(AllControllers, cope_with_bad_input) {
  EXPECT_EQ(testing::failed_stories("testdata/bad_input", all_controllers()), "");
}

TEST(AllControllers, complete_ten_thousand_jobs_that_arrive_at_once) {
  testing::StoryRunner runner(all_controllers());
  ASSERT_EQ(runner.run("given\nkind: Node\nmetadata: {name: n1}"), "");
  for (int i = 0; i < 10'000; ++i) {
    const std::string name = "{name: job-" + std::to_string(i) + "}";
    ASSERT_EQ(runner.run("given\nkind: Job\nmetadata: " + name +
                         "\nspec: {selector: {matchLabels: " + name +
                         "}, template: {metadata: {labels: " + name +
                         "}, spec: {restartPolicy: Never}}}"),
              "");
  }
  runner.world().run_for(2s);
  runner.world().set_kubelet(true);
  runner.world().run_for(0s);
  runner.world().set_kubelet(false);
  runner.world().run_for(5s);
  EXPECT_EQ(runner.run("count jobs status.conditions[Complete].status"), "10000 True\n");
  EXPECT_EQ(runner.run("count pods"), "10000\n");
}

}  // namespace
}  // namespace shoal::controllers
