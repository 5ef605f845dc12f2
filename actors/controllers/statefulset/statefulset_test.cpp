#include "actors/controllers/statefulset/statefulset.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(StatefulSet, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<StatefulSetController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

TEST(StatefulSet, plans_a_limited_number_of_pods_for_any_size) {
  std::vector<ControllerRow> rows{row<StatefulSetController>()};
  testing::StoryRunner runner(rows);
  runner.run(R"(given
kind: StatefulSet
metadata: {name: web}
spec:
  replicas: 2147483647
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}}
)");
  runner.run("step statefulset default/web");  // creates the revision
  const std::string plan = runner.run("reconcile statefulset default/web");
  size_t pods = 0;
  for (size_t at = plan.find("\ncreate pod "); at != plan.npos;
       at = plan.find("\ncreate pod ", at + 1))
    ++pods;
  EXPECT_EQ(pods + plan.starts_with("create pod "), 500);
}

}  // namespace
}  // namespace shoal::controllers
