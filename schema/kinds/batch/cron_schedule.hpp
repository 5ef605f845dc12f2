#pragma once
// Reads the schedules of CronJobs: five fields (minute, hour, day of the month, month, day of the
// week), or a descriptor such as @daily or "@every 2h". Pure.

#include <cstdint>
#include <string>
#include <string_view>

namespace shoal {

struct CronSchedule {
  // Bit n is set if the field matches the value n.
  uint64_t minutes = 0, hours = 0, days = 0, months = 0, weekdays = 0;
  // Both the day of the month and the day of the week are restricted. Then one of them is enough.
  bool either_day = false;
  int64_t every_s = 0;  // for @every: the interval in seconds; the fields are not used
};

// Returns why the schedule is not valid, in the words of Kubernetes, or an empty string.
std::string read_schedule(std::string_view text, CronSchedule& schedule);
std::string schedule_error(std::string_view text);

}  // namespace shoal
