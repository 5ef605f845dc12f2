#include "schema/kinds/batch/cron_schedule.hpp"

#include <algorithm>
#include <charconv>
#include <span>
#include <vector>

#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/model/api/time.hpp"

namespace shoal {
namespace {

constexpr std::string_view blanks = " \t\n\v\f\r";
constexpr std::string_view month_names[] = {"jan", "feb", "mar", "apr", "may", "jun",
                                            "jul", "aug", "sep", "oct", "nov", "dec"};
constexpr std::string_view weekday_names[] = {"sun", "mon", "tue", "wed", "thu", "fri", "sat"};

struct CronField {
  int least, most;
  std::span<const std::string_view> names = {};  // of the values from `least` on
};
constexpr CronField cron_fields[] = {
    {0, 59}, {0, 23}, {1, 31}, {1, 12, month_names}, {0, 6, weekday_names}};

std::vector<std::string_view> split(std::string_view text, std::string_view separators,
                                    bool keep_empty) {
  std::vector<std::string_view> parts;
  for (size_t begin = 0; begin <= text.size();) {
    const size_t end = std::min(text.find_first_of(separators, begin), text.size());
    if (keep_empty || end > begin) parts.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return parts;
}

// Reads a number that must not be negative. Returns an error message or an empty string.
std::string read_number(std::string_view text, int& number) {
  const char* begin = text.data() + (text.starts_with('+') ? 1 : 0);
  const char* end = text.data() + text.size();
  const auto parsed = std::from_chars(begin, end, number);
  const std::string shown(text);
  if (parsed.ec == std::errc::result_out_of_range)
    return "failed to parse int from " + shown + ": strconv.Atoi: parsing \"" + shown +
           "\": value out of range";
  if (parsed.ec != std::errc() || parsed.ptr != end)
    return "failed to parse int from " + shown + ": strconv.Atoi: parsing \"" + shown +
           "\": invalid syntax";
  if (number < 0) return "negative number (" + std::to_string(number) + ") not allowed: " + shown;
  return "";
}

std::string read_value(std::string_view text, const CronField& field, int& number) {
  const auto known = std::ranges::find(field.names, to_lower(std::string(text)));
  if (known == field.names.end()) return read_number(text, number);
  number = field.least + static_cast<int>(known - field.names.begin());
  return "";
}

// The values that a field matches.
struct CronValues {
  uint64_t bits = 0;
  bool any = false;  // it contains * or ?
};

// Reads one element of a field's list: *, N, N-M, or one of them with /STEP.
std::string read_range(std::string_view text, const CronField& field, CronValues& values) {
  const std::string shown(text);
  const auto parts = split(text, "/", true);
  const auto ends = split(parts[0], "-", true);
  int first = field.least, last = field.most, step = 1;
  const bool any = ends[0] == "*" || ends[0] == "?";
  if (!any) {
    if (auto error = read_value(ends[0], field, first); !error.empty()) return error;
    last = first;
    if (ends.size() > 2) return "too many hyphens: " + shown;
    if (ends.size() == 2)
      if (auto error = read_value(ends[1], field, last); !error.empty()) return error;
  }
  if (parts.size() > 2) return "too many slashes: " + shown;
  if (parts.size() == 2) {
    if (auto error = read_number(parts[1], step); !error.empty()) return error;
    if (ends.size() == 1) last = field.most;
  }
  const std::string from = std::to_string(first), to = std::to_string(last);
  if (first < field.least)
    return "beginning of range (" + from + ") below minimum (" + std::to_string(field.least) +
           "): " + shown;
  if (last > field.most)
    return "end of range (" + to + ") above maximum (" + std::to_string(field.most) + "): " + shown;
  if (first > last)
    return "beginning of range (" + from + ") beyond end of range (" + to + "): " + shown;
  if (step == 0) return "step of range should be a positive number: " + shown;
  for (int64_t value = first; value <= last; value += step) values.bits |= uint64_t{1} << value;
  values.any |= any && step == 1;
  return "";
}

std::string read_fields(std::string_view text, CronSchedule& schedule) {
  const auto fields = split(text, blanks, false);
  if (fields.size() != std::size(cron_fields)) {
    std::string all;
    for (std::string_view field : fields) (all += all.empty() ? "" : " ") += field;
    return "expected exactly 5 fields, found " + std::to_string(fields.size()) + ": [" + all + "]";
  }
  CronValues values[std::size(cron_fields)];
  for (size_t i = 0; i < fields.size(); ++i)
    for (std::string_view range : split(fields[i], ",", false))
      if (auto error = read_range(range, cron_fields[i], values[i]); !error.empty()) return error;
  const auto& [minutes, hours, days, months, weekdays] = values;
  schedule = {minutes.bits, hours.bits, days.bits, months.bits, weekdays.bits};
  schedule.either_day = !days.any && !weekdays.any;
  return "";
}

std::string read_descriptor(std::string_view text, CronSchedule& schedule) {
  constexpr std::pair<std::string_view, std::string_view> descriptors[] = {
      {"@yearly", "0 0 1 1 *"}, {"@annually", "0 0 1 1 *"}, {"@monthly", "0 0 1 * *"},
      {"@weekly", "0 0 * * 0"}, {"@daily", "0 0 * * *"},    {"@midnight", "0 0 * * *"},
      {"@hourly", "0 * * * *"}};
  constexpr std::string_view every = "@every ";
  for (const auto& [name, fields] : descriptors)
    if (name == text) return read_fields(fields, schedule);
  const std::string shown(text);
  if (!text.starts_with(every)) return "unrecognized descriptor: " + shown;
  const auto interval = api::Duration::parse(text.substr(every.size()));
  if (!interval.ok())
    return "failed to parse duration " + shown + ": " + interval.status().message();
  schedule.every_s = std::max<int64_t>(interval->ns() / 1'000'000'000, 1);
  return "";
}

}  // namespace

std::string read_schedule(std::string_view text, CronSchedule& schedule) {
  schedule = {};
  if (text.empty()) return "empty spec string";
  if (text.starts_with("TZ=") || text.starts_with("CRON_TZ=")) {
    const size_t blank = text.find(' ');
    text.remove_prefix(std::min(blank, text.size()));
    text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  }
  return text.starts_with('@') ? read_descriptor(text, schedule) : read_fields(text, schedule);
}

std::string schedule_error(std::string_view text) {
  CronSchedule schedule;
  return read_schedule(text, schedule);
}

}  // namespace shoal
