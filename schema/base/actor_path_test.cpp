#include "schema/base/actor_path.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

TEST(ActorPath, a_name_contains_no_slash_and_stands_for_one_path) {
  EXPECT_EQ(actor_name("n1/controllers/deployment"), "n1:controllers:deployment");
  EXPECT_EQ(actor_name("n1/roles/system:admin"), "n1:roles:system::admin");
  for (const char* path : {"n1", "n1/pods/default/web", "n1/roles/system:admin/a:b:c"})
    EXPECT_EQ(actor_path(actor_name(path)), path);
}

}  // namespace
}  // namespace shoal
