#include "schema/kinds/batch/cron_schedule.hpp"

#include <gtest/gtest.h>

namespace shoal {
namespace {

TEST(CronSchedule, accepts_fields_and_descriptors) {
  for (const char* schedule : {"* * * * *", "*/5 0-6/2 1,15 jan-MAR Mon", "0 22 ? * 1-5", "@daily",
                               "@every 1h30m", "TZ=UTC 0 0 * * *", "5/15 * * * *"})
    EXPECT_EQ(schedule_error(schedule), "") << schedule;
}

TEST(CronSchedule, explains_faults_in_the_words_of_kubernetes) {
  const std::pair<const char*, const char*> cases[] = {
      {"", "empty spec string"},
      {"* * *", "expected exactly 5 fields, found 3: [* * *]"},
      {"60 * * * *", "end of range (60) above maximum (59): 60"},
      {"* * 0 * *", "beginning of range (0) below minimum (1): 0"},
      {"0 5-1 * * *", "beginning of range (5) beyond end of range (1): 5-1"},
      {"1-2-3 * * * *", "too many hyphens: 1-2-3"},
      {"*/2/3 * * * *", "too many slashes: */2/3"},
      {"*/0 * * * *", "step of range should be a positive number: */0"},
      {"0 0 * * funday",
       "failed to parse int from funday: strconv.Atoi: parsing \"funday\": invalid syntax"},
      {"@fortnightly", "unrecognized descriptor: @fortnightly"}};
  for (const auto& [schedule, error] : cases) EXPECT_EQ(schedule_error(schedule), error);
}

uint64_t bits(std::initializer_list<int> values) {
  uint64_t all = 0;
  for (int value : values) all |= uint64_t{1} << value;
  return all;
}

TEST(CronSchedule, reads_lists_ranges_steps_and_names) {
  CronSchedule schedule;
  EXPECT_EQ(read_schedule("*/20 8-10,22 5/10 FEB,nov mon-Wed", schedule), "");
  EXPECT_EQ(schedule.minutes, bits({0, 20, 40}));
  EXPECT_EQ(schedule.hours, bits({8, 9, 10, 22}));
  EXPECT_EQ(schedule.days, bits({5, 15, 25}));
  EXPECT_EQ(schedule.months, bits({2, 11}));
  EXPECT_EQ(schedule.weekdays, bits({1, 2, 3}));
}

TEST(CronSchedule, restricts_days_by_one_field_or_both) {
  const std::pair<const char*, bool> cases[] = {{"0 0 1 * 1", true},    {"0 0 1 * *", false},
                                                {"0 0 ? * 1", false},   {"0 0 */2 * 1", true},
                                                {"0 0 */1 * 1", false}, {"@weekly", false}};
  for (const auto& [text, either] : cases) {
    CronSchedule schedule;
    EXPECT_EQ(read_schedule(text, schedule), "");
    EXPECT_EQ(schedule.either_day, either) << text;
  }
}

TEST(CronSchedule, reads_intervals) {
  CronSchedule schedule;
  EXPECT_EQ(read_schedule("@every 1h30m", schedule), "");
  EXPECT_EQ(schedule.every_s, 5400);
  EXPECT_EQ(read_schedule("@every 10ms", schedule), "");
  EXPECT_EQ(schedule.every_s, 1);
}

}  // namespace
}  // namespace shoal
