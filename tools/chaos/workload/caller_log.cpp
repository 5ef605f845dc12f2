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

// /proc/uptime has two decimals.
std::optional<Duration> uptime_in(std::string_view word) {
  const auto parts = split_at(word, '.');
  if (parts.size() != 2 || parts[0].size() > 9 || parts[1].size() != 2) return std::nullopt;
  const auto seconds = parse_integer<uint64_t>(parts[0]),
             hundredths = parse_integer<uint64_t>(parts[1]);
  if (!seconds || !hundredths) return std::nullopt;
  return std::chrono::milliseconds(*seconds * 1000 + *hundredths * 10);
}

std::string call_error(std::string_view code, std::string_view output) {
  if (code == "143") return "no answer in time";
  if (output.starts_with("wget: ")) output.remove_prefix(6);
  if (output.empty()) return "wget ended with code " + std::string(code);
  return std::string(output.substr(0, call_error_bytes_max));
}

// wget prints "server returned error: HTTP/1.1 503 Service Unavailable".
int status_in(const std::vector<std::string_view>& words) {
  for (size_t i = 0; i + 1 < words.size(); ++i)
    if (words[i].starts_with("HTTP/")) return parse_integer<int>(words[i + 1]).value_or(0);
  return 0;
}

std::optional<CallerEvent> caller_event(std::string_view line,
                                        const std::vector<std::string_view>& words) {
  CallerEvent event;
  if (words.size() == 6 && words[3] == "ran" && !words[4].empty() && uptime_in(words[5])) {
    event.ran = words[4];
    event.result.asked = event.result.answered = *uptime_in(words[5]);
    return event;
  }
  if (words.size() < 8 || words[3] != "call") return std::nullopt;
  const auto target = parse_integer<uint64_t>(words[4]);
  const auto asked = uptime_in(words[5]), answered = uptime_in(words[6]);
  if (!target || !asked || !answered || *answered < *asked) return std::nullopt;
  event.target = *target;
  event.result = {*asked, *answered, words[7] == "0"};
  const auto output = words.size() > 8 ? line.substr(words[8].data() - line.data()) : "";
  if (!event.result.ok) event.result.error = call_error(words[7], output);
  event.status = status_in(words);
  return event;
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

std::vector<CallerEvent> CallerLog::read(std::string_view line, Duration arrived) {
  const auto words = split_at(line, ' ');
  auto event = caller_event(line, words);
  if (!event || !parse_integer<uint64_t>(words[1]) || !uptime_in(words[2])) return {};
  const Duration written = *uptime_in(words[2]);
  if (words[0] != container_) {  // the machine may have restarted too
    *this = CallerLog();
    container_ = words[0];
  }
  if (*parse_integer<uint64_t>(words[1]) <= number_) return {};
  number_ = *parse_integer<uint64_t>(words[1]);
  if (held_.size() == caller_lines_held_max) held_.pop_front();
  held_.push_back({written, arrived - written, std::move(*event)});

  if (offset_) *offset_ += std::max<Duration>(written - offset_from_, 0s) / drift_divisor;
  offset_from_ = written;
  if (offset_ && held_.back().lag <= *offset_ + caller_time_error) {
    offset_ = std::min(*offset_, held_.back().lag);
  } else if (const auto lag = steady_lag()) {
    // The clock has stood still. Earlier lines may belong to either offset.
    if (offset_)
      std::erase_if(held_, [&](const Line& held) {
        return written - held.written >= steady_for - steady_within;
      });
    offset_ = lag;
  } else {
    return {};
  }
  std::vector<CallerEvent> events;
  for (Line& held : std::exchange(held_, {})) {
    held.event.result.asked += *offset_;
    held.event.result.answered += *offset_;
    events.push_back(std::move(held.event));
  }
  read_until_ = written + *offset_;
  return events;
}

void Lifetimes::ran(const Uid& uid, const std::string& node, Duration at,
                    std::vector<PodLifetime>& into) {
  auto [place, added] = open_.try_emplace(uid);
  Open& open = place->second;
  if (added || at - open.last > report_gap_max) open = {at, at, std::nullopt};
  open.last = std::max(open.last, at);
  const Duration last = open.last - caller_time_error;
  if (last <= open.first) return;
  if (!open.index) {
    open.index = into.size();
    into.push_back({"singleton-0", uid, node, open.first, last});
  }
  into[*open.index].last = last;
}

}  // namespace shoal::chaos
