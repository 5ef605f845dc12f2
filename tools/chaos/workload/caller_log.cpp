#include "tools/chaos/workload/caller_log.hpp"

#include "schema/base/text.hpp"

namespace shoal::chaos {
namespace {

constexpr int64_t drift_divisor = 5000;  // the clocks may differ by 200 parts per million
// Lines that arrive with the same lag for this long are not a backlog.
constexpr Duration steady_for = 1500ms, steady_within = 300ms;
// After a longer silence, the pod may have been frozen, so a new period begins.
constexpr Duration report_gap_max = 1500ms;
constexpr size_t call_error_bytes_max = 120;
constexpr std::string_view timeout_exit_code = "143";  // `timeout` has sent SIGTERM

// The positions of the words in a line; see caller_log.hpp.
namespace log_word {
constexpr size_t started = 0, number = 1, now = 2, kind = 3;
constexpr size_t uid = 4, ran_at = 5;                                       // after "ran"
constexpr size_t target = 4, asked = 5, answered = 6, code = 7, error = 8;  // after "call"
}  // namespace log_word

// /proc/uptime has two decimals.
std::optional<Duration> uptime_in(std::string_view word) {
  const auto parts = split_at(word, '.');
  if (parts.size() != 2 || parts[0].size() > 9 || parts[1].size() != 2) return std::nullopt;
  const auto seconds = parse_integer<uint64_t>(parts[0]);
  const auto hundredths = parse_integer<uint64_t>(parts[1]);
  if (!seconds || !hundredths) return std::nullopt;
  return std::chrono::milliseconds(*seconds * 1000 + *hundredths * 10);
}

std::string call_error(std::string_view code, std::string_view output) {
  if (code == timeout_exit_code) return "no answer in time";
  constexpr std::string_view prefix = "wget: ";
  if (output.starts_with(prefix)) output.remove_prefix(prefix.size());
  if (output.empty()) return "wget ended with code " + std::string(code);
  return std::string(output.substr(0, call_error_bytes_max));
}

// wget prints "server returned error: HTTP/1.1 503 Service Unavailable".
int status_in(const std::vector<std::string_view>& words) {
  for (size_t i = 0; i + 1 < words.size(); ++i)
    if (words[i].starts_with("HTTP/")) return parse_integer<int>(words[i + 1]).value_or(0);
  return 0;
}

std::optional<CallerEvent> singleton_report(const std::vector<std::string_view>& words) {
  if (words.size() != log_word::ran_at + 1 || words[log_word::uid].empty()) return std::nullopt;
  const auto at = uptime_in(words[log_word::ran_at]);
  if (!at) return std::nullopt;
  return CallerEvent{.ran = Uid(words[log_word::uid]), .result = {.asked = *at, .answered = *at}};
}

// Returns nothing for a line of another form. `words` point into `line`.
std::optional<CallerEvent> caller_event(std::string_view line,
                                        const std::vector<std::string_view>& words) {
  if (words.size() <= log_word::kind) return std::nullopt;
  if (words[log_word::kind] == "ran") return singleton_report(words);
  if (words[log_word::kind] != "call" || words.size() <= log_word::code) return std::nullopt;

  const auto target = parse_integer<uint64_t>(words[log_word::target]);
  const auto asked = uptime_in(words[log_word::asked]);
  const auto answered = uptime_in(words[log_word::answered]);
  if (!target || !asked || !answered || *answered < *asked) return std::nullopt;

  std::string_view output;  // the rest of the line
  if (words.size() > log_word::error)
    output = line.substr(words[log_word::error].data() - line.data());
  const std::string_view code = words[log_word::code];
  ProbeResult result{.asked = *asked, .answered = *answered, .ok = code == "0"};
  if (!result.ok) result.error = call_error(code, output);
  return CallerEvent{.target = *target, .result = result, .status = status_in(words)};
}

}  // namespace

std::optional<Duration> CallerLog::steady_lag() const {
  const Line& last = held_.back();
  Duration least = last.lag;
  for (auto line = held_.rbegin(); line != held_.rend(); ++line) {
    if (std::chrono::abs(line->lag - last.lag) > steady_within) break;
    least = std::min(least, line->lag);
    if (last.written - line->written >= steady_for) return least;
  }
  return std::nullopt;
}

bool CallerLog::update_offset() {
  const Duration written = held_.back().written;
  const Duration lag = held_.back().lag;
  if (offset_) *offset_ += std::max<Duration>(written - offset_from_, 0s) / drift_divisor;
  offset_from_ = written;

  if (offset_ && lag <= *offset_ + caller_time_error) {
    offset_ = std::min(*offset_, lag);
    return true;
  }

  // The line is the first or it is late. It may be part of a backlog, whose lag keeps shrinking.
  const auto steady = steady_lag();
  if (!steady) return false;

  // If there was an offset, the clock has stood still. Earlier lines may belong to either offset.
  if (offset_)
    std::erase_if(held_, [&](const Line& held) {
      return written - held.written >= steady_for - steady_within;
    });
  offset_ = steady;
  return true;
}

std::vector<CallerEvent> CallerLog::read(std::string_view line, Duration arrived) {
  const auto words = split_at(line, ' ');
  auto event = caller_event(line, words);
  if (!event) return {};
  const auto number = parse_integer<uint64_t>(words[log_word::number]);
  const auto written = uptime_in(words[log_word::now]);
  if (!number || !written) return {};

  if (words[log_word::started] != container_) {  // the machine may have restarted too
    *this = CallerLog();
    container_ = words[log_word::started];
  }
  if (*number <= number_) return {};
  number_ = *number;

  if (held_.size() == caller_lines_held_max) held_.pop_front();
  held_.push_back({*written, arrived - *written, std::move(*event)});
  const bool times_are_known = update_offset();
  if (!times_are_known) return {};

  std::vector<CallerEvent> events;
  for (Line& held : held_) {
    held.event.result.asked += *offset_;
    held.event.result.answered += *offset_;
    events.push_back(std::move(held.event));
  }
  held_.clear();
  read_until_ = *written + *offset_;
  return events;
}

void Lifetimes::ran(const Uid& uid, const std::string& node, Duration at,
                    std::vector<PodLifetime>& into) {
  const bool is_known = open_.contains(uid);
  Open& open = open_[uid];
  if (!is_known || at - open.last > report_gap_max) open = {.first = at, .last = at};
  open.last = std::max(open.last, at);

  // A converted time may be too late, so the instance has provably run only until earlier.
  const Duration last = open.last - caller_time_error;
  if (last <= open.first) return;
  if (!open.index) {
    open.index = into.size();
    into.push_back({"singleton-0", uid, node, open.first, last});
  }
  into[*open.index].last = last;
}

}  // namespace shoal::chaos
