#include "actors/controllers/autoscaler/autoscaler.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/replicaset/replicaset.hpp"
#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(Autoscaler, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<AutoscalerController>(), row<ReplicaSetController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

}  // namespace
}  // namespace shoal::controllers
