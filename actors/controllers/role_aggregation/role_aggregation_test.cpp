#include "actors/controllers/role_aggregation/role_aggregation.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/public_row/public_row.hpp"
#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(RoleAggregation, stories) {
  std::vector<ControllerRow> rows{public_row<RoleAggregationController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

}  // namespace
}  // namespace shoal::controllers
