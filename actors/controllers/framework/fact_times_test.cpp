#include "actors/controllers/framework/fact_times.hpp"

#include <gtest/gtest.h>

#include "schema/model/api/time.hpp"

namespace shoal::controllers {
namespace {

constexpr WallTime wall{1'800'000'000s};
constexpr MonoTime mono{1000s};

WallTime stamp(Duration since) {
  return wall + since;
}

TEST(FactTimes, a_fact_counts_from_the_reconcile_that_first_saw_it) {
  FactTimes times;
  times.begin_reconcile(wall, mono, true);
  times.begin_reconcile(wall + 10s, mono + 10s, false);
  // The machine that wrote the timestamp is a minute behind.
  EXPECT_EQ(times.began("ready", stamp(-50s)), wall + 10s);
  times.begin_reconcile(wall + 15s, mono + 15s, false);
  EXPECT_EQ(times.began("ready", stamp(-50s)), wall + 10s);
}

TEST(FactTimes, setting_the_wall_clock_changes_no_age) {
  FactTimes times;
  times.begin_reconcile(wall, mono, true);
  times.seen("taint");
  times.begin_reconcile(wall + 1h, mono + 5s, false);
  EXPECT_EQ(times.seen("taint"), wall + 1h - 5s);
  times.begin_reconcile(wall - 1h, mono + 6s, false);
  EXPECT_EQ(times.seen("taint"), wall - 1h - 6s);
}

TEST(FactTimes, the_first_reconcile_trusts_a_timestamp_unless_it_is_in_the_future) {
  FactTimes times;
  times.begin_reconcile(wall, mono, true);
  EXPECT_EQ(times.began("ready", stamp(-30s)), wall - 30s);
  EXPECT_EQ(times.began("other", stamp(30s)), wall);
  EXPECT_EQ(times.seen("taint"), wall);
}

TEST(FactTimes, a_fact_that_was_interrupted_starts_again) {
  FactTimes times;
  times.begin_reconcile(wall, mono, false);
  times.began("ready", stamp(0s));
  times.seen("taint");
  times.begin_reconcile(wall + 10s, mono + 10s, false);
  EXPECT_EQ(times.began("ready", stamp(9s)), wall + 10s);
  times.begin_reconcile(wall + 20s, mono + 20s, false);
  EXPECT_EQ(times.seen("taint"), wall + 20s);
  times.begin_reconcile(wall + 30s, mono + 30s, false);  // and asks for nothing
  times.begin_reconcile(wall + 40s, mono + 40s, false);
  EXPECT_EQ(times.seen("taint"), wall + 20s);
}

TEST(FactTimes, querying_a_fact_does_not_record_it) {
  FactTimes times;
  times.begin_reconcile(wall, mono, false);
  EXPECT_EQ(times.known("failing"), std::nullopt);
  EXPECT_EQ(times.seen("failing"), wall);
  times.begin_reconcile(wall + 10s, mono + 10s, false);
  EXPECT_EQ(times.known("failing"), wall);
  times.begin_reconcile(wall + 20s, mono + 20s, false);
  EXPECT_EQ(times.known("failing"), wall);
  times.forget("failing");
  times.begin_reconcile(wall + 30s, mono + 30s, false);
  EXPECT_EQ(times.known("failing"), std::nullopt);
}

TEST(FactTimes, times_of_distant_years_keep_their_order) {
  EXPECT_EQ(wall_of(api::Time::from_unix_s(1'800'000'000)), wall);
  EXPECT_GT(wall_of(api::Time::from_unix_s(10'000'000'000)), wall);
  EXPECT_LT(wall_of(api::Time::from_unix_s(-10'000'000'000)), wall);
}

}  // namespace
}  // namespace shoal::controllers
