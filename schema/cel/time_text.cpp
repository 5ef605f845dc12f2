#include "schema/cel/time_text.hpp"

#include <re2/re2.h>

#include <charconv>
#include <chrono>
#include <cstdio>

#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::cel {
namespace {

constexpr int64_t day_s = 86'400;

// Returns the nanoseconds of a unit, or 0. A word may continue after its stem.
uint64_t unit_ns(std::string_view word) {
  constexpr uint64_t second = 1'000'000'000, day = day_s * second;
  constexpr struct {
    std::string_view symbol, other, stem;
    uint64_t ns;
  } units[] = {{"ns", "ns", "nano", 1},          {"us", "µs", "micro", 1'000},
               {"ms", "ms", "milli", 1'000'000}, {"s", "s", "sec", second},
               {"m", "m", "min", 60 * second},   {"h", "hr", "hour", 3600 * second},
               {"d", "d", "day", day},           {"w", "wk", "week", 7 * day}};
  const std::string lower = to_lower(std::string(word));
  for (const auto& unit : units)
    if (lower == unit.symbol || lower == unit.other || lower.starts_with(unit.stem)) return unit.ns;
  return 0;
}

// Reads `width` digits at `at`, or returns -1.
int digits_at(std::string_view text, size_t at, size_t width) {
  if (text.size() < at + width) return -1;
  int value = 0;
  for (char c : text.substr(at, width)) {
    if (c < '0' || c > '9') return -1;
    value = value * 10 + (c - '0');
  }
  return value;
}

// Reads a fraction of a second and removes it from the text.
int32_t take_nanos(std::string_view& text) {
  if (!text.starts_with('.') && !text.starts_with(',')) return 0;
  int32_t nanos = 0, unit = 100'000'000;
  size_t i = 1;
  for (; i < text.size() && text[i] >= '0' && text[i] <= '9'; ++i, unit /= 10)
    nanos += (text[i] - '0') * unit;
  if (i > 1) text.remove_prefix(i);
  return nanos;
}

// Seconds east of UTC, or nullopt if the text is not a time zone.
std::optional<int64_t> zone_offset(std::string_view text) {
  if (text == "Z") return 0;
  const int hours = digits_at(text, 1, 2), minutes = digits_at(text, 4, 2);
  const bool shaped = text.size() == 6 && (text[0] == '+' || text[0] == '-') && text[3] == ':';
  if (!shaped || hours < 0 || hours > 23 || minutes < 0 || minutes > 59) return {};
  const int64_t offset = (hours * 60 + minutes) * 60;
  return text[0] == '-' ? -offset : offset;
}

}  // namespace

std::optional<Timestamp> parse_date(std::string_view text) {
  const int year = digits_at(text, 0, 4), month = digits_at(text, 5, 2);
  const int day = digits_at(text, 8, 2);
  if (text.size() != 10 || text[4] != '-' || text[7] != '-' || year < 0 || month < 1 || day < 1)
    return {};
  const std::chrono::year_month_day date(std::chrono::year(year),
                                         std::chrono::month(static_cast<unsigned>(month)),
                                         std::chrono::day(static_cast<unsigned>(day)));
  if (!date.ok()) return {};
  return Timestamp{std::chrono::sys_days(date).time_since_epoch().count() * day_s, 0};
}

std::optional<Timestamp> parse_timestamp(std::string_view text) {
  if (text.size() < 20 || text[10] != 'T' || text[13] != ':' || text[16] != ':') return {};
  auto time = parse_date(text.substr(0, 10));
  const int hour = digits_at(text, 11, 2), minute = digits_at(text, 14, 2);
  const int second = digits_at(text, 17, 2);
  if (!time || hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 59)
    return {};
  std::string_view rest = text.substr(19);
  time->nanos = take_nanos(rest);
  const auto offset = zone_offset(rest);
  if (!offset) return {};
  time->seconds += (hour * 60 + minute) * 60 + second - *offset;
  return time;
}

std::optional<Duration> parse_duration(std::string_view text) {
  const auto duration = api::Duration::parse(text);
  return duration ? std::optional(Duration{duration->ns()}) : std::nullopt;
}

std::optional<Duration> parse_worded_duration(std::string_view text) {
  if (const auto exact = parse_duration(text)) return exact;
  static const re2::RE2 amount(R"((\d+)\s*([A-Za-zµ]+))");
  std::optional<uint64_t> sum_ns;  // overflows as in Go
  re2::StringPiece rest(text.data(), text.size());
  for (std::string digits, word; re2::RE2::FindAndConsume(&rest, amount, &digits, &word);) {
    int64_t count = 0;
    if (std::from_chars(digits.data(), digits.data() + digits.size(), count).ec != std::errc())
      return std::nullopt;
    if (const uint64_t ns = unit_ns(word))
      sum_ns = sum_ns.value_or(0) + static_cast<uint64_t>(count) * ns;
  }
  return sum_ns ? std::optional(Duration{static_cast<int64_t>(*sum_ns)}) : std::nullopt;
}

std::string to_text(Timestamp time) {
  const int64_t days = time.seconds / day_s - (time.seconds % day_s < 0);
  const auto rest = static_cast<int>(time.seconds - days * day_s);
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(days))};
  char text[48];
  std::snprintf(text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02d", static_cast<int>(date.year()),
                static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()), rest / 3600,
                rest / 60 % 60, rest % 60);
  std::string result(text);
  if (time.nanos != 0) {
    std::snprintf(text, sizeof text, ".%09d", time.nanos);
    result += text;
    result.erase(result.find_last_not_of('0') + 1);
  }
  return result + "Z";
}

std::string to_text(Duration duration) {
  const int64_t seconds = duration.nanos / 1'000'000'000, rest = duration.nanos % 1'000'000'000;
  std::string text = duration.nanos < 0 ? "-" : "";
  text += std::to_string(seconds < 0 ? -seconds : seconds);
  if (rest != 0) {
    char fraction[16];
    std::snprintf(fraction, sizeof fraction, ".%09d", static_cast<int>(rest < 0 ? -rest : rest));
    text += fraction;
    text.erase(text.find_last_not_of('0') + 1);
  }
  return text + "s";
}

}  // namespace shoal::cel
