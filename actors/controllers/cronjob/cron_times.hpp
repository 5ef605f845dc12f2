#pragma once
// CronTimes computes when a CronJob runs: at each full minute whose date and time in the time zone
// match the schedule. When clocks are set forward, runs in the hour that is skipped do not take
// place; when they are set back, runs in the repeated hour take place twice. The rules of time
// zones come from the system's time zone database. Pure.

#include <cctz/time_zone.h>

#include <optional>
#include <string>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/batch/cron_schedule.hpp"

namespace shoal::controllers {

class CronTimes {
 public:
  // An empty zone is UTC.
  static Result<CronTimes> of(const std::string& schedule, const std::string& zone);

  // Returns the first run after `from`. Nothing if there is none within five years, such as for
  // 31 February. An interval of more than 100 years counts as 100 years.
  std::optional<WallTime> next(WallTime from) const;
  // Returns the last run after `from` and not after `until`.
  std::optional<WallTime> latest(WallTime from, WallTime until) const;

  // The time in the time zone, as in RFC 3339.
  std::string text(WallTime at) const;

 private:
  using Seconds = cctz::time_point<cctz::seconds>;
  enum class Unit : uint8_t { none, month, day, hour, minute };

  // Returns the largest unit of the date and time that does not match the schedule.
  Unit mismatch(Seconds at) const;
  Seconds begin_of(const cctz::civil_second& civil) const;

  CronSchedule schedule_;
  cctz::time_zone zone_ = cctz::utc_time_zone();
};

}  // namespace shoal::controllers
