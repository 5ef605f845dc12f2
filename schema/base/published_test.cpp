#include "schema/base/published.hpp"

#include <gtest/gtest.h>

#include <string>

namespace shoal {
namespace {

TEST(Published, a_reader_keeps_its_snapshot) {
  Published<std::string> name;
  const auto first = name.get();
  name.publish("second");
  EXPECT_EQ(*first, "");
  EXPECT_EQ(*name.get(), "second");
}

}  // namespace
}  // namespace shoal
