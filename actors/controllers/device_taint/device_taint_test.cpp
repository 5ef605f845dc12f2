#include "actors/controllers/device_taint/device_taint.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(DeviceTaint, stories) {
  std::vector<ControllerRow> rows{row<DeviceTaintController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

}  // namespace
}  // namespace shoal::controllers
