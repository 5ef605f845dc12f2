#include "actors/cluster/usage/machine.hpp"

#include <gtest/gtest.h>

namespace shoal::usage {

TEST(MachineCounters, omit_idle_time_and_reclaimable_memory) {
  const std::string stat = "cpu  1 2 4 8 16 32 64 128 0 0\ncpu0 9 9 9 9 9 9 9\n";
  const std::string meminfo = "MemTotal:  10 kB\nMemFree:  1 kB\nMemAvailable:  7 kB\n";
  EXPECT_EQ(machine_counters(stat, meminfo), (Counters{1'030'000'000, 3072}));
  EXPECT_FALSE(machine_counters("cpu  1 2", meminfo));
  EXPECT_FALSE(machine_counters(stat, "MemTotal: 10 kB"));
}

}  // namespace shoal::usage
