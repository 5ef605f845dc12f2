#include "schema/base/backoff.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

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
