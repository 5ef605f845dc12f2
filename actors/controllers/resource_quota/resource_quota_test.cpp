#include "actors/controllers/resource_quota/resource_quota.hpp"

#include <gtest/gtest.h>

#include "actors/api/rest/testing.hpp"
#include "actors/controllers/testing/story.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {
namespace {

TEST(ResourceQuota, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<ResourceQuotaController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(ResourceQuota, counts_again_only_if_the_usage_of_a_pod_has_changed) {
  api::testing::Log log;
  log.write(api::testing::call("POST", "/api/v1/namespaces/default/resourcequotas",
                               R"({"metadata":{"name":"q"},"spec":{"hard":{"pods":"1"}}})"));
  const auto pod_in = [](const char* phase) {
    core::Pod pod;
    pod.metadata.namespace_ = "default";
    pod.status.phase = phase;
    return std::make_shared<const schema::Box>(schema::Box::of(pod));
  };
  const auto enqueued = [&](const char* from, const char* to) {
    const ObjectChange change{&objects::View::kind_of<core::Pod>(), pod_in(from), pod_in(to)};
    return keys_to_enqueue(row<ResourceQuotaController>(), change, log.view()).size();
  };
  EXPECT_EQ(enqueued("Pending", "Running"), 0u);
  EXPECT_EQ(enqueued("Running", "Succeeded"), 1u);
}

}  // namespace
}  // namespace shoal::controllers
