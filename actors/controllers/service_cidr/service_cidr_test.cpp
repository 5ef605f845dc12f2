#include "actors/controllers/service_cidr/service_cidr.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(ServiceCidr, stories) {
  std::vector<ControllerRow> rows{row<ServiceCidrController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

}  // namespace
}  // namespace shoal::controllers
