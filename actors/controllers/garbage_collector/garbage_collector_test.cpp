#include "actors/controllers/garbage_collector/garbage_collector.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/testing/model.hpp"
#include "actors/controllers/testing/story.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {
namespace {

TEST(GarbageCollector, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<GarbageCollector>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(GarbageCollector, an_owner_that_cannot_be_read_is_not_gone) {
  ManualClock clock;
  testing::Model model(clock);
  core::Namespace namespace_;
  namespace_.metadata.name = "a";
  const auto& namespaces = objects::View::kind_of<core::Namespace>();
  model.put(namespaces, schema::Box::of(namespace_));
  for (const char* owner : {"damaged", "gone"}) {
    core::ConfigMap dependent;
    dependent.metadata.namespace_ = "a";
    dependent.metadata.name = std::string("of-") + owner;
    auto& reference = dependent.metadata.ownerReferences.emplace_back();
    reference.apiVersion = "v1";
    reference.kind = "Secret";
    reference.name = reference.uid = owner;
    model.put(objects::View::kind_of<core::ConfigMap>(), schema::Box::of(dependent));
  }
  log::Transaction damage;
  damage.writes.push_back(
      {.key = "/secrets/a/damaged", .uid = "damaged", .body = Bytes::copy("x")});
  ASSERT_TRUE(model.commit(std::move(damage)).committed());
  const auto plan =
      checked_reconcile(row<GarbageCollector>(), model.view(), {&namespaces, "", "a"}, {});
  ASSERT_EQ(plan.units.size(), 1u);
  EXPECT_EQ(plan.units[0].operations.at(0).name, "of-gone");
  EXPECT_EQ(plan.reports.at(0).reason, "StorageReadError");
}

}  // namespace
}  // namespace shoal::controllers
