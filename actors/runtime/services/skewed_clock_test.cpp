#include "actors/runtime/services/skewed_clock.hpp"

#include <gtest/gtest.h>

#include "schema/base/random.hpp"

namespace shoal {
namespace {

struct SteppedClock final : Clock {
  MonoTime mono() const override { return MonoTime(elapsed); }
  WallTime wall() const override { return WallTime(elapsed + 1000h); }
  Duration elapsed = 1h;
};

TEST(SkewedClock, a_jump_of_the_wall_clock_ends_by_itself) {
  SteppedClock truth;
  SkewedClock clock(truth);
  clock.begin({.wall = true, .jump = -5min, .ends = truth.mono() + 10s});
  EXPECT_EQ(clock.wall(), truth.wall() - 5min);
  EXPECT_EQ(clock.mono(), truth.mono());
  truth.elapsed += 10s;
  EXPECT_EQ(clock.wall(), truth.wall());
  EXPECT_EQ(clock.effects().readings, 1);
}

TEST(SkewedClock, the_monotonic_clock_keeps_its_offset_and_returns_to_the_normal_rate) {
  SteppedClock truth;
  SkewedClock clock(truth);
  clock.begin({true, true, {}, 100, truth.mono() + 10s});
  truth.elapsed += 4s;
  EXPECT_EQ(clock.mono(), truth.mono() + 4s);
  EXPECT_EQ(clock.wall(), truth.wall() + 4s);
  EXPECT_EQ(clock.true_span(2s), 1s);
  EXPECT_EQ(gain_during(clock, 1s), 1s);
  EXPECT_EQ(&true_clock_of(clock), &truth);
  truth.elapsed += 1min;
  EXPECT_EQ(clock.mono(), truth.mono() + 10s);
  clock.end();
  clock.end();
  EXPECT_EQ(clock.mono(), truth.mono() + 10s);
  EXPECT_EQ(clock.wall(), truth.wall());
  EXPECT_EQ(clock.true_span(2s), 2s);
  EXPECT_EQ(gain_during(clock, 1s), 0s);
  EXPECT_EQ(clock.effects().offset, 10s);
}

TEST(SkewedClock, the_monotonic_clock_never_goes_back) {
  SteppedClock truth;
  SkewedClock clock(truth);
  Random random(1);
  MonoTime last = clock.mono();
  for (int i = 0; i < 10'000; ++i) {
    const auto span = [&] { return Duration(random.below(1000)); };
    const uint64_t action = random.below(4);
    if (action == 0)
      clock.begin({true, random.below(2) == 0, span(), int32_t(random.below(990)) - 90,
                   truth.mono() + span()});
    if (action == 1) clock.end();
    if (action > 1) truth.elapsed += span();
    ASSERT_GE(clock.mono(), last) << i;
    last = clock.mono();
  }
}

}  // namespace
}  // namespace shoal
