#include "node/operations/chaos/host/cgroup_members.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace shoal::chaos {
namespace {

TEST(CgroupMembers, include_those_behind_thousands_of_groups) {
  const std::string top = testing::TempDir() + "shoal-groups-" + std::to_string(getpid());
  for (int i = 0; i < 4100; ++i) std::filesystem::create_directories(top + "/" + std::to_string(i));
  std::filesystem::create_directory(top + "/0/inner");
  std::ofstream(top + "/0/inner/cgroup.procs") << getpid() << "\n";
  EXPECT_EQ(cgroup_members(top).size(), 1u);
  std::filesystem::remove_all(top);
}

}  // namespace
}  // namespace shoal::chaos
