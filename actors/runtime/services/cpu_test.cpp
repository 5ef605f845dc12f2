#include "actors/runtime/services/cpu.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

struct CountedClock final : Clock {
  MonoTime mono() const override {
    ++readings;
    return time;
  }
  WallTime wall() const override { return {}; }
  MonoTime time{1s};
  mutable int readings = 0;
};

struct CpuMeterTest : testing::Test {
  void pass(Duration running, Duration waiting) {
    cpu.time += running;
    elapsed.time += running + waiting;
  }
  Duration measure(Duration running, Duration waiting = {}) {
    meter.begin();
    pass(running, waiting);
    return meter.end();
  }
  CountedClock elapsed, cpu;
  CpuMeter meter{elapsed, cpu};
};

TEST_F(CpuMeterTest, short_work_rarely_reads_the_cpu_clock) {
  for (int i = 0; i < 1000; ++i) ASSERT_EQ(measure(10us), 10us);
  EXPECT_EQ(cpu.readings, 10);
}

TEST_F(CpuMeterTest, long_work_is_charged_neither_for_waits_nor_for_earlier_work) {
  measure(40us);
  EXPECT_EQ(measure(300us, 20ms), 300us);
  pass(5ms, 1s);
  EXPECT_EQ(measure(70us, 20ms), 70us);
}

TEST_F(CpuMeterTest, the_result_lies_between_zero_and_the_elapsed_time) {
  measure(1us, 40us);
  EXPECT_EQ(measure(1us, 100us), 0us);
  pass(500us, {});
  EXPECT_EQ(measure(100us), 100us);
}

}  // namespace
}  // namespace shoal
