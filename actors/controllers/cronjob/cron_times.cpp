#include "actors/controllers/cronjob/cron_times.hpp"

#include "actors/controllers/framework/seconds.hpp"

namespace shoal::controllers {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

constexpr int years_max = 5;

cctz::time_point<cctz::seconds> in_seconds(WallTime at) {
  return std::chrono::floor<cctz::seconds>(at);
}

bool has_bit(uint64_t bits, int value) {
  return (bits >> value & 1) != 0;
}

int weekday_of(const cctz::civil_second& civil) {
  return (static_cast<int>(cctz::get_weekday(cctz::civil_day(civil))) + 1) % 7;  // Sunday is 0
}

}  // namespace

Result<CronTimes> CronTimes::of(const std::string& schedule, const std::string& zone) {
  CronTimes times;
  if (!zone.empty() && !cctz::load_time_zone(zone, &times.zone_))
    return Status(Code::not_found, "unknown time zone " + zone);
  if (const auto fault = read_schedule(schedule, times.schedule_); !fault.empty())
    return Status(Code::invalid, fault);
  return times;
}

CronTimes::Unit CronTimes::mismatch(Seconds at) const {
  const cctz::civil_second civil = zone_.lookup(at).cs;
  if (!has_bit(schedule_.months, civil.month())) return Unit::month;
  const bool day = has_bit(schedule_.days, civil.day());
  const bool weekday = has_bit(schedule_.weekdays, weekday_of(civil));
  if (!(schedule_.either_day ? day || weekday : day && weekday)) return Unit::day;
  if (!has_bit(schedule_.hours, civil.hour())) return Unit::hour;
  return has_bit(schedule_.minutes, civil.minute()) ? Unit::none : Unit::minute;
}

// Returns the first moment of a month or day, which need not be midnight.
CronTimes::Seconds CronTimes::begin_of(const cctz::civil_second& civil) const {
  const auto found = zone_.lookup(civil);
  return found.kind == cctz::time_zone::civil_lookup::SKIPPED ? found.trans : found.pre;
}

std::optional<WallTime> CronTimes::next(WallTime from) const {
  Seconds at = in_seconds(from);
  if (schedule_.every_s > 0) return at + bounded_seconds(schedule_.every_s);
  at = std::chrono::floor<minutes>(at) + minutes(1);
  const cctz::civil_year end = cctz::civil_year(zone_.lookup(at).cs) + years_max + 1;
  for (;;) {
    const cctz::civil_second civil = zone_.lookup(at).cs;
    if (cctz::civil_year(civil) >= end) return std::nullopt;
    switch (mismatch(at)) {
      case Unit::none:
        return WallTime(at);
      case Unit::month:
        at = begin_of(cctz::civil_second(cctz::civil_month(civil) + 1));
        break;
      case Unit::day:
        at = begin_of(cctz::civil_second(cctz::civil_day(civil) + 1));
        break;
      case Unit::hour:
        at += minutes(60 - civil.minute());
        break;
      case Unit::minute:
        at += minutes(1);
        break;
    }
  }
}

std::optional<WallTime> CronTimes::latest(WallTime from, WallTime until) const {
  if (until <= from) return std::nullopt;
  const Seconds first = in_seconds(from);
  Seconds at = in_seconds(until);
  if (schedule_.every_s > 0) {
    const int64_t runs = (at - first).count() / schedule_.every_s;
    if (runs == 0) return std::nullopt;
    return WallTime(first + seconds(runs * schedule_.every_s));
  }
  at = std::chrono::floor<minutes>(at);
  while (at > first) {
    const cctz::civil_second civil = zone_.lookup(at).cs;
    switch (mismatch(at)) {
      case Unit::none:
        return WallTime(at);
      case Unit::month:
        at = begin_of(cctz::civil_second(cctz::civil_month(civil))) - minutes(1);
        break;
      case Unit::day:
        at = begin_of(cctz::civil_second(cctz::civil_day(civil))) - minutes(1);
        break;
      case Unit::hour:
        at -= minutes(civil.minute() + 1);
        break;
      case Unit::minute:
        at -= minutes(1);
        break;
    }
  }
  return std::nullopt;
}

std::string CronTimes::text(WallTime at) const {
  const Seconds moment = in_seconds(at);
  const bool utc = zone_.lookup(moment).offset == 0;
  return cctz::format(utc ? "%Y-%m-%dT%H:%M:%SZ" : "%Y-%m-%dT%H:%M:%S%Ez", moment, zone_);
}

}  // namespace shoal::controllers
