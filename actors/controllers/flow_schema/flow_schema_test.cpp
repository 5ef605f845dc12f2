#include "actors/controllers/flow_schema/flow_schema.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/public_row/public_row.hpp"
#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(FlowSchema, stories) {
  std::vector<ControllerRow> rows{public_row<FlowSchemaController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

}  // namespace
}  // namespace shoal::controllers
