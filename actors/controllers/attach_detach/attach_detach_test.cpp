#include "actors/controllers/attach_detach/attach_detach.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"

namespace shoal::controllers {
namespace {

TEST(AttachDetach, does_what_the_stories_say) {
  const std::vector rows{row<AttachDetachController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

}  // namespace
}  // namespace shoal::controllers
