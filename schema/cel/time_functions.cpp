// Parts of timestamps and durations.

#include <cctz/time_zone.h>

#include <chrono>

#include "schema/cel/chars.hpp"
#include "schema/cel/functions.hpp"
#include "schema/model/api/time_zones.hpp"

namespace shoal::cel {
namespace {

// A moment in a time zone.
struct Clock {
  std::chrono::year_month_day date;
  int64_t second;  // of the day
  int64_t day;     // since 1970
};

Clock clock_of(int64_t seconds) {
  constexpr int64_t day_s = 86'400;
  const int64_t day = seconds / day_s - (seconds % day_s < 0);
  return {std::chrono::year_month_day{std::chrono::sys_days(std::chrono::days(day))},
          seconds - day * day_s, day};
}

enum class Unit : uint8_t {
  year,
  month,
  date,
  day_of_month,
  day_of_week,
  day_of_year,
  hour,
  minute,
  second,
  milli
};

int64_t part_of(const Clock& clock, Unit unit, int32_t nanos) {
  const auto day = static_cast<int64_t>(static_cast<unsigned>(clock.date.day()));
  switch (unit) {
    case Unit::year:
      return static_cast<int>(clock.date.year());
    case Unit::month:
      return static_cast<int64_t>(static_cast<unsigned>(clock.date.month())) - 1;
    case Unit::date:
      return day;
    case Unit::day_of_month:
      return day - 1;
    case Unit::day_of_week:
      return std::chrono::weekday(std::chrono::sys_days(clock.date)).c_encoding();
    case Unit::day_of_year:
      return clock.day -
             std::chrono::sys_days(clock.date.year() / 1 / 1).time_since_epoch().count();
    case Unit::hour:
      return clock.second / 3600;
    case Unit::minute:
      return clock.second / 60 % 60;
    case Unit::second:
      return clock.second % 60;
    case Unit::milli:
      return nanos / 1'000'000;
  }
  return 0;
}

// Reads an offset such as +02:30 or -5:00.
bool read_offset(std::string_view zone, int64_t& seconds) {
  const bool west = zone.starts_with('-');
  if (west || zone.starts_with('+')) zone.remove_prefix(1);
  int64_t parts[2] = {0, 0};
  size_t part = 0;
  for (char c : zone) {
    if (c == ':' && part == 0)
      part = 1;
    else if (is_digit(c) && parts[part] < 100)
      parts[part] = parts[part] * 10 + (c - '0');
    else
      return false;
  }
  if (part == 0 || parts[0] > 23 || parts[1] > 59) return false;
  seconds = (parts[0] * 60 + parts[1]) * 60 * (west ? -1 : 1);
  return true;
}

// Only known names reach the library, which opens any path and remembers each name forever.
bool offset_in(std::string_view zone, int64_t unix_s, int64_t& seconds) {
  if (zone.empty() || zone == "UTC") return true;
  if (!api::is_time_zone(zone)) return read_offset(zone, seconds);
  cctz::time_zone rules;
  if (!cctz::load_time_zone(std::string(zone), &rules)) return false;
  seconds = rules.lookup(cctz::time_point<cctz::seconds>(cctz::seconds(unix_s))).offset;
  return true;
}

template <Unit unit>
Value part(Args args) {
  const Timestamp time = args[0].timestamp();
  int64_t offset = 0;
  if (args.size() > 1 && !offset_in(args[1].text(), time.seconds, offset))
    return Value::error("unknown time zone " + std::string(args[1].text()));
  return part_of(clock_of(time.seconds + offset), unit, time.nanos);
}

template <int64_t Nanos>
Value duration_in(Args args) {
  return args[0].duration().nanos / Nanos;
}

constexpr Function time_table[] = {{"getFullYear", true, "t", part<Unit::year>, "i"},
                                   {"getFullYear", true, "ts", part<Unit::year>, "i"},
                                   {"getMonth", true, "t", part<Unit::month>, "i"},
                                   {"getMonth", true, "ts", part<Unit::month>, "i"},
                                   {"getDate", true, "t", part<Unit::date>, "i"},
                                   {"getDate", true, "ts", part<Unit::date>, "i"},
                                   {"getDayOfMonth", true, "t", part<Unit::day_of_month>, "i"},
                                   {"getDayOfMonth", true, "ts", part<Unit::day_of_month>, "i"},
                                   {"getDayOfWeek", true, "t", part<Unit::day_of_week>, "i"},
                                   {"getDayOfWeek", true, "ts", part<Unit::day_of_week>, "i"},
                                   {"getDayOfYear", true, "t", part<Unit::day_of_year>, "i"},
                                   {"getDayOfYear", true, "ts", part<Unit::day_of_year>, "i"},
                                   {"getHours", true, "t", part<Unit::hour>, "i"},
                                   {"getHours", true, "ts", part<Unit::hour>, "i"},
                                   {"getMinutes", true, "t", part<Unit::minute>, "i"},
                                   {"getMinutes", true, "ts", part<Unit::minute>, "i"},
                                   {"getSeconds", true, "t", part<Unit::second>, "i"},
                                   {"getSeconds", true, "ts", part<Unit::second>, "i"},
                                   {"getMilliseconds", true, "t", part<Unit::milli>, "i"},
                                   {"getMilliseconds", true, "ts", part<Unit::milli>, "i"},
                                   {"getHours", true, "D", duration_in<3'600'000'000'000>, "i"},
                                   {"getMinutes", true, "D", duration_in<60'000'000'000>, "i"},
                                   {"getSeconds", true, "D", duration_in<1'000'000'000>, "i"},
                                   {"getMilliseconds", true, "D", duration_in<1'000'000>, "i"}};

}  // namespace

std::span<const Function> time_functions() {
  return time_table;
}

}  // namespace shoal::cel
