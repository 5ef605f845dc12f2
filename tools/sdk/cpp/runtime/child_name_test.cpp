#include "tools/sdk/cpp/runtime/child_name.hpp"

#include <gtest/gtest.h>

namespace shoal::sdk {
namespace {

// The tests of the Python SDK expect the same names. A change would rename existing children.
TEST(SdkChildName, changes_only_texts_that_are_not_valid_everywhere) {
  EXPECT_EQ(child_name("blog"), "blog");
  EXPECT_EQ(child_name(std::string(52, 'a')), std::string(52, 'a'));
  EXPECT_EQ(child_name("blog.example.com"), "blog-example-com-bd0054cb25");
  EXPECT_EQ(child_name("1A"), "x1a-cf3d835a30");
  EXPECT_EQ(child_name(std::string(53, 'a')), std::string(41, 'a') + "-abe346a725");
}

}  // namespace
}  // namespace shoal::sdk
