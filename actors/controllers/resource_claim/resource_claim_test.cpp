#include "actors/controllers/resource_claim/resource_claim.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(ResourceClaim, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<ResourceClaimController>(),
                                  row<ResourceClaimTemplateController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

}  // namespace
}  // namespace shoal::controllers
