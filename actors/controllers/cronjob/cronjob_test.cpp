#include "actors/controllers/cronjob/cronjob.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/cronjob/cron_times.hpp"
#include "actors/controllers/job/job.hpp"
#include "actors/controllers/testing/story.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::controllers {
namespace {

TEST(CronJob, does_what_the_stories_say) {
  std::vector<ControllerRow> rows{row<CronJobController>(), row<JobController>()};
  EXPECT_EQ(testing::failed_stories("testdata", rows), "");
}

WallTime at(const std::string& text) {
  const auto time = api::Time::parse(text);
  EXPECT_TRUE(time.ok()) << text;
  return wall_of(*time);
}

// Returns the next runs, in the time zone.
std::string runs(const std::string& schedule, const std::string& zone, const std::string& from,
                 int count) {
  const auto times = CronTimes::of(schedule, zone);
  if (!times.ok()) return times.status().message();
  std::string out;
  std::optional<WallTime> run = at(from);
  while (count-- > 0 && (run = times->next(*run)))
    out += (out.empty() ? "" : " ") + times->text(*run);
  return out;
}

TEST(CronTimes, finds_the_next_runs) {
  EXPECT_EQ(runs("*/20 9-10 * * *", "", "2027-01-15T09:30:10Z", 3),
            "2027-01-15T09:40:00Z 2027-01-15T10:00:00Z 2027-01-15T10:20:00Z");
  EXPECT_EQ(runs("0 0 29 2 *", "", "2027-01-15T00:00:00Z", 2),
            "2028-02-29T00:00:00Z 2032-02-29T00:00:00Z");
  EXPECT_EQ(runs("30 6 13 * fri", "", "2027-01-10T00:00:00Z", 3),
            "2027-01-13T06:30:00Z 2027-01-15T06:30:00Z 2027-01-22T06:30:00Z");
  EXPECT_EQ(runs("@weekly", "", "2027-01-15T00:00:00Z", 1), "2027-01-17T00:00:00Z");
  EXPECT_EQ(runs("@every 90s", "", "2027-01-15T00:00:10Z", 2),
            "2027-01-15T00:01:40Z 2027-01-15T00:03:10Z");
}

TEST(CronTimes, knows_schedules_that_never_run) {
  EXPECT_EQ(runs("0 0 31 2 *", "", "2027-01-15T00:00:00Z", 1), "");
  const auto times = CronTimes::of("0 0 31 2 *", "");
  EXPECT_FALSE(times->latest(at("1970-01-01T00:00:00Z"), at("2027-01-15T00:00:00Z")));
}

TEST(CronTimes, limits_an_interval_that_ends_after_the_last_wall_time) {
  EXPECT_EQ(runs("@every 2562047h", "", "2027-01-15T00:00:00Z", 1), "2126-12-22T00:00:00Z");
}

// Berlin skips 02:00 to 03:00 on 28 March 2027, and repeats it on 31 October.
TEST(CronTimes, follows_time_zones_when_clocks_change) {
  EXPECT_EQ(runs("30 2 * * *", "Europe/Berlin", "2027-03-27T00:00:00Z", 2),
            "2027-03-27T02:30:00+01:00 2027-03-29T02:30:00+02:00");
  EXPECT_EQ(runs("30 2 * * *", "Europe/Berlin", "2027-10-30T22:00:00Z", 3),
            "2027-10-31T02:30:00+02:00 2027-10-31T02:30:00+01:00 2027-11-01T02:30:00+01:00");
  EXPECT_EQ(runs("0 0 * * *", "Asia/Kathmandu", "2027-01-15T00:00:00Z", 1),
            "2027-01-16T00:00:00+05:45");
  // The day of a change can begin at 01:00.
  EXPECT_EQ(runs("0 * 7 9 *", "America/Santiago", "2025-09-06T12:00:00Z", 1),
            "2025-09-07T01:00:00-03:00");
  EXPECT_EQ(runs("* * * * *", "Mars/Olympus", "2027-01-15T00:00:00Z", 1),
            "unknown time zone Mars/Olympus");
}

// The latest run before a time is the last one that next() finds.
TEST(CronTimes, latest_agrees_with_next) {
  for (const char* schedule : {"*/7 * * * *", "15 3 * * *", "0 0 1 */5 *", "30 2 * * 0", "@hourly",
                               "5 4 31 * *", "@every 7h"}) {
    const auto times = CronTimes::of(schedule, "Europe/Berlin");
    const WallTime from = at("2027-03-01T00:00:00Z");
    for (const char* text : {"2027-03-01T00:00:00Z", "2027-03-28T01:10:00Z", "2027-04-01T02:07:00Z",
                             "2027-10-31T01:29:59Z", "2027-11-05T10:15:00Z"}) {
      std::optional<WallTime> expected;
      for (auto run = times->next(from); run && *run <= at(text); run = times->next(*run))
        expected = run;
      EXPECT_EQ(times->latest(from, at(text)), expected) << schedule << " until " << text;
    }
  }
}

}  // namespace
}  // namespace shoal::controllers
