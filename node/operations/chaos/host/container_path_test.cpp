#include "node/operations/chaos/host/container_path.hpp"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

TEST(ContainerPath, follows_no_link_that_could_leave_the_root) {
  struct statx file;
  EXPECT_TRUE(stat_in_container(getpid(), "/proc/self/status", file));
  EXPECT_FALSE(stat_in_container(getpid(), "/proc/self/root/proc", file));
}

}  // namespace
}  // namespace shoal::chaos
