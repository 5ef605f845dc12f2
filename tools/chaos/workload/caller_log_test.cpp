#include "tools/chaos/workload/caller_log.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

// A caller that makes a call every 250 ms, on a machine with its own uptime.
struct LoggingCaller {
  Duration uptime = 5000s;
  Duration now = 10s;  // of the run
  std::string started = "5000.00";
  int number = 0;
  CallerLog log;
  std::vector<std::string> unread;
  std::map<size_t, Duration> true_times;  // by the target, which numbers the calls here
  std::vector<CallerEvent> events;

  void pass(Duration time, bool readable = true) {
    for (const Duration end = now + time; now < end;) {
      now += 250ms;
      uptime += 250ms;
      unread.push_back(fmt::format("{0} {1} {2:.2f} call {3} {2:.2f} {2:.2f} 0", started, ++number,
                                   uptime / 1.0s, true_times.size()));
      true_times.emplace(true_times.size(), now);
      if (!readable) continue;
      for (const auto& line : std::exchange(unread, {}))
        for (const auto& event : log.read(line, now + 20ms)) events.push_back(event);
    }
  }
  Duration worst_error() const {
    Duration worst{0};
    for (const auto& event : events)
      worst = std::max(worst, std::chrono::abs(event.result.asked - true_times.at(event.target)));
    return worst;
  }
};

TEST(CallerLog, reads_the_status_of_a_failed_call) {
  LoggingCaller caller;
  caller.pass(3s);
  const auto status_after = [&](const char* end) {
    const auto line =
        fmt::format("5000.00 {} 5003.00 call 1 5003.00 5003.00 {}", ++caller.number, end);
    return caller.log.read(line, caller.now).at(0).status;
  };
  EXPECT_EQ(status_after("1 wget: server returned error: HTTP/1.0 500 Internal Server Error"), 500);
  EXPECT_EQ(status_after("143"), 0);
}

TEST(CallerLog, dates_a_backlog_correctly) {
  LoggingCaller caller;
  caller.pass(20s, false);
  caller.pass(3s);
  caller.pass(60s, false);
  caller.pass(1s);
  EXPECT_EQ(caller.events.size(), caller.true_times.size());
  EXPECT_LE(caller.worst_error(), 40ms);
}

TEST(CallerLog, follows_a_clock_that_stands_still_or_begins_again) {
  LoggingCaller caller;
  caller.pass(3s);
  caller.pass(2s, false);
  caller.now += 8s;  // a virtual machine is paused
  caller.pass(3s);
  caller.uptime = 7s;  // and restarted
  caller.started = "7.00";
  caller.number = 0;
  caller.pass(3s);
  EXPECT_GE(caller.events.size(), 32u);
  EXPECT_LE(caller.worst_error(), 40ms);
}

TEST(CallerLog, follows_a_clock_that_drifts) {
  for (const Duration step : {10ms, -10ms}) {
    LoggingCaller caller;
    for (int i = 0; i < 8; ++i) {
      caller.pass(100s);
      caller.uptime += step;
    }
    EXPECT_LE(caller.worst_error(), 40ms);
  }
}

TEST(CallerLog, reads_each_line_once_and_ignores_other_lines) {
  LoggingCaller caller;
  caller.pass(3s);
  const auto read = [&](const char* line) { return caller.log.read(line, 13s + 20ms); };
  for (const char* line :
       {"", "httpd: bind: Address in use", "5000.00 12 5003.00 call 0 5003.00 5003.00 0",
        "5000.00 13 5003.00 call 0 5003.00 5002.00 0", "5000.00 13 5003.00 ran a 1e9",
        "5000.00 13 99999999999999.00 ran a 5003.00", "5000.00 13 5003.00 call"})
    EXPECT_TRUE(read(line).empty()) << line;
  EXPECT_EQ(read("5000.00 13 5003.00 ran a 5002.90").at(0).ran, "a");
  EXPECT_EQ(read("5000.00 14 5003.00 call 0 5002.00 5003.00 143").at(0).result.error,
            "no answer in time");
  EXPECT_EQ(read("5000.00 15 5003.00 call 0 5002.00 5003.00 1 wget: no route").at(0).result.error,
            "no route");
}

TEST(Lifetimes, contain_only_time_in_which_an_instance_has_provably_run) {
  Lifetimes lifetimes;
  std::vector<PodLifetime> periods;
  for (Duration at = 1s; at <= 5s; at += 250ms) lifetimes.ran("old", "n1", at, periods);
  for (Duration at = 12s; at <= 20s; at += 250ms) lifetimes.ran("new", "n2", at, periods);
  // A machine that resumes runs its pods until the guard's next check.
  lifetimes.ran("old", "n1", 15s, periods);
  ASSERT_EQ(periods.size(), 2u);
  EXPECT_EQ(periods[0].first, 1s);
  EXPECT_EQ(periods[0].last, 5s - caller_time_error);
  for (Duration at = 15s; at <= 16s; at += 250ms) lifetimes.ran("old", "n1", at, periods);
  ASSERT_EQ(periods.size(), 3u);
  EXPECT_EQ(periods[2].first, 15s);
}

}  // namespace
}  // namespace shoal::chaos
