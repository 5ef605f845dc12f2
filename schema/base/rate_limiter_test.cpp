#include "schema/base/rate_limiter.hpp"

#include <gtest/gtest.h>

#include "schema/base/backoff.hpp"

namespace shoal {
namespace {

TEST(RateLimiter, allows_a_burst_and_then_the_rate) {
  RateLimiter limiter;
  const auto allowed_at = [&](Duration time) {
    int count = 0;
    while (limiter.per_second(MonoTime(time), 30)) ++count;
    return count;
  };
  EXPECT_EQ(allowed_at(0s), 30);
  EXPECT_EQ(allowed_at(100ms), 3);
  EXPECT_EQ(allowed_at(1h), 30);
  EXPECT_FALSE(RateLimiter().per_second(MonoTime(), 0));
}

TEST(RateLimiter, a_refusal_does_not_extend_the_interval) {
  RateLimiter limiter;
  EXPECT_TRUE(limiter.once_per(MonoTime(), 1min));
  EXPECT_FALSE(limiter.once_per(MonoTime(1min - 1ns), 1min));
  EXPECT_TRUE(limiter.once_per(MonoTime(1min), 1min));
}

TEST(RateLimiter, a_charge_beyond_the_burst_causes_a_delay) {
  RateLimiter limiter;
  limiter.charge(MonoTime(), 5s);
  EXPECT_EQ(limiter.delay(MonoTime(1s), 3s), 1s);
  EXPECT_EQ(limiter.delay(MonoTime(4s), 3s), 0s);
}

TEST(ExponentialBackoff, doubles_up_to_the_limit) {
  EXPECT_EQ(exponential_backoff(1s, 10s, 0), 1s);
  EXPECT_EQ(exponential_backoff(1s, 10s, 1), 1s);
  EXPECT_EQ(exponential_backoff(1s, 10s, 4), 8s);
  EXPECT_EQ(exponential_backoff(1s, 10s, INT64_MAX), 10s);
}

TEST(ExponentialBackoff, the_next_delay_follows_from_the_previous_one) {
  EXPECT_EQ(next_backoff(1s, 10s, 0s), 1s);
  EXPECT_EQ(next_backoff(1s, 10s, 1s), 2s);
  EXPECT_EQ(next_backoff(1s, 10s, 8s), 10s);
  EXPECT_EQ(next_backoff(1s, 10s, 10s), 10s);
  EXPECT_EQ(next_backoff(20s, 10s, 0s), 10s);
}

}  // namespace
}  // namespace shoal
