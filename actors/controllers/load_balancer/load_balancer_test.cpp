#include "actors/controllers/load_balancer/load_balancer.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(LoadBalancer, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<LoadBalancerController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

}  // namespace
}  // namespace shoal::controllers
