#include "actors/controllers/namespace/namespace_controller.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/slow_start.hpp"
#include "actors/controllers/namespace/api_only_namespace.hpp"
#include "actors/controllers/testing/model.hpp"
#include "actors/controllers/testing/story.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {
namespace {

TEST(NamespaceController, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<NamespaceController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(ApiOnlyNamespaceController, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<ApiOnlyNamespaceController>()};
  EXPECT_EQ(testing::failed_stories("testdata/api_only", rows), "");
}

TEST(NamespaceController, a_namespace_with_an_unreadable_object_is_not_empty) {
  ManualClock clock;
  testing::Model model(clock);
  core::Namespace doomed;
  doomed.metadata.name = "a";
  doomed.metadata.deletionTimestamp = api::Time::from_unix_s(1);
  doomed.spec.finalizers = {"kubernetes"};
  const ObjectName name{&objects::View::kind_of<core::Namespace>(), "", "a"};
  model.put(*name.kind, schema::Box::of(doomed));
  FactTimes times;
  PodAllowance new_pods{.asked = 500};
  const Inputs inputs{.now = clock.wall(), .times = &times, .new_pods = &new_pods};
  times.begin_reconcile(inputs.now, clock.mono(), true);
  EXPECT_EQ(checked_reconcile(row<NamespaceController>(), model.view(), name, inputs).units.size(),
            1u);
  log::Transaction damage;
  damage.writes.push_back({.key = "/secrets/a/s", .uid = "u", .body = Bytes::copy("x")});
  ASSERT_TRUE(model.commit(std::move(damage)).committed());
  const auto plan = checked_reconcile(row<NamespaceController>(), model.view(), name, inputs);
  EXPECT_TRUE(plan.units.empty());
  EXPECT_EQ(new_pods.asked, 0u) << "a discarded plan needs no turn";
  EXPECT_TRUE(plan.requeue_after);
  EXPECT_NE(plan.reports.at(0).message.find("/secrets/a/s"), std::string::npos);
}

}  // namespace
}  // namespace shoal::controllers
