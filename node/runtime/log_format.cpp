#include "node/runtime/log_format.hpp"

#include <cstdio>

namespace shoal::runtime {
namespace {

struct Civil {
  int64_t year;
  unsigned month, day;
};

// Returns the date that is `days` after 1970-01-01.
Civil civil_from_days(int64_t days) {
  std::chrono::year_month_day date{std::chrono::sys_days{std::chrono::days{days}}};
  return {int(date.year()), unsigned(date.month()), unsigned(date.day())};
}

void put(char* at, int64_t value, int digits) {
  for (int i = digits - 1; i >= 0; --i, value /= 10) at[i] = char('0' + value % 10);
}

bool digits(std::string_view text, size_t at, size_t count, int64_t& value) {
  value = 0;
  for (size_t i = at; i < at + count; ++i) {
    if (i >= text.size() || text[i] < '0' || text[i] > '9') return false;
    value = value * 10 + (text[i] - '0');
  }
  return true;
}

// Parses what follows the seconds of a time: an optional fraction, and the zone. Returns the
// nanoseconds to add. containerd drops trailing zeros and uses the local zone.
std::optional<int64_t> fraction_and_zone(std::string_view text) {
  int64_t ns = 0, hours = 0, minutes = 0;
  if (text.starts_with('.')) {
    size_t count = text.find_first_of("Z+-") - 1;
    if (count == 0 || count > 9 || !digits(text, 1, count, ns)) return std::nullopt;
    text.remove_prefix(count + 1);
    for (; count < 9; ++count) ns *= 10;
  }
  if (text == "Z") return ns;
  if (text.size() != 6 || (text[0] != '+' && text[0] != '-') || text[3] != ':' ||
      !digits(text, 1, 2, hours) || !digits(text, 4, 2, minutes))
    return std::nullopt;
  return ns + (text[0] == '+' ? -1 : 1) * (hours * 60 + minutes) * 60'000'000'000;
}

}  // namespace

std::string rfc3339_nano(WallTime time) {
  int64_t ns = time.time_since_epoch().count();
  int64_t seconds = ns / 1'000'000'000, rest = ns % 1'000'000'000;
  if (rest < 0) {
    rest += 1'000'000'000;
    --seconds;
  }
  int64_t days = seconds / 86400, second = seconds % 86400;
  if (second < 0) {
    second += 86400;
    --days;
  }
  Civil date = civil_from_days(days);
  char text[] = "0000-00-00T00:00:00.000000000Z";
  put(text, date.year, 4);
  put(text + 5, date.month, 2);
  put(text + 8, date.day, 2);
  put(text + 11, second / 3600, 2);
  put(text + 14, second / 60 % 60, 2);
  put(text + 17, second % 60, 2);
  put(text + 20, rest, 9);
  return text;
}

std::optional<WallTime> parse_rfc3339_nano(std::string_view t) {
  int64_t year, month, day, hour, minute, second;
  if (t.size() < 20 || t[4] != '-' || t[7] != '-' || t[10] != 'T' || t[13] != ':' || t[16] != ':')
    return std::nullopt;
  const auto ns = fraction_and_zone(t.substr(19));
  if (!digits(t, 0, 4, year) || !digits(t, 5, 2, month) || !digits(t, 8, 2, day) ||
      !digits(t, 11, 2, hour) || !digits(t, 14, 2, minute) || !digits(t, 17, 2, second) || !ns)
    return std::nullopt;
  std::chrono::year_month_day date{std::chrono::year(int(year)),
                                   std::chrono::month(unsigned(month)),
                                   std::chrono::day(unsigned(day))};
  if (!date.ok() || hour > 23 || minute > 59 || second > 60 || year < 1970 || year > 2261)
    return std::nullopt;
  int64_t days = std::chrono::sys_days(date).time_since_epoch().count();
  return wall_from_unix_ns((days * 86400 + hour * 3600 + minute * 60 + second) * 1'000'000'000 +
                           *ns);
}

void append_log_entry(std::string& out, const LogEntry& entry) {
  out += rfc3339_nano(entry.time);
  out += entry.stream == LogStream::out ? " stdout " : " stderr ";
  out += entry.partial ? "P " : "F ";
  out += entry.content;
  out += '\n';
}

std::optional<LogEntry> parse_log_entry(std::string_view line) {
  constexpr size_t head = 8 + 2;  // " stdout ", "F "
  const std::string_view stamp = line.substr(0, line.find(' '));
  line.remove_prefix(stamp.size());
  auto time = parse_rfc3339_nano(stamp);
  if (!time || line.size() < head) return std::nullopt;
  LogEntry entry{*time};
  std::string_view stream = line.substr(0, 8);
  if (stream == " stderr ")
    entry.stream = LogStream::err;
  else if (stream != " stdout ")
    return std::nullopt;
  if ((line[8] != 'F' && line[8] != 'P') || line[9] != ' ') return std::nullopt;
  entry.partial = line[8] == 'P';
  entry.content = line.substr(head);
  return entry;
}

std::string end_of_log(std::string_view file_end) {
  std::string text;
  for (size_t lines = 0; lines < log_end_lines_max && !file_end.empty();) {
    if (file_end.back() == '\n') file_end.remove_suffix(1);
    size_t begin = file_end.rfind('\n') + 1;  // 0 when there is none
    auto entry = parse_log_entry(file_end.substr(begin));
    if (!entry || text.size() >= log_end_bytes_max) break;
    text.insert(0, std::string(entry->content) + (entry->partial ? "" : "\n"));
    lines += !entry->partial;
    file_end = file_end.substr(0, begin);
  }
  return text.size() > log_end_bytes_max ? text.substr(text.size() - log_end_bytes_max) : text;
}

void LogSplitter::feed(std::string_view bytes, WallTime now, std::string& out) {
  while (!bytes.empty()) {
    size_t space_left = log_line_bytes_max - rest_.size();
    size_t end = bytes.substr(0, space_left + 1).find('\n');
    if (end == std::string_view::npos && bytes.size() <= space_left) {
      rest_ += bytes;
      if (rest_.size() < log_line_bytes_max) return;
      bytes = {};
    } else {
      rest_ += bytes.substr(0, end == std::string_view::npos ? space_left : end);
      bytes.remove_prefix(end == std::string_view::npos ? space_left : end + 1);
    }
    bool partial = end == std::string_view::npos;
    append_log_entry(out, {now, stream_, partial, rest_});
    mid_line_ = partial;
    rest_.clear();
  }
}

void LogSplitter::finish(WallTime now, std::string& out) {
  if (!rest_.empty() || mid_line_) append_log_entry(out, {now, stream_, false, rest_});
  rest_.clear();
  mid_line_ = false;
}

}  // namespace shoal::runtime
