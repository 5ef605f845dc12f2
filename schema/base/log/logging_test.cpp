#include "schema/base/log/logging.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <regex>
#include <thread>

#include "schema/base/log/line_writer.hpp"

namespace shoal {
namespace {

using namespace std::chrono_literals;

struct Lines {
  explicit Lines(LogLevel lowest = LogLevel::info)
      : listener([this](std::string_view line) { all.emplace_back(line); }, lowest) {}
  std::vector<std::string> all;
  LogListener listener;
};

TEST(Logging, standard_error_gets_the_lines_of_the_chosen_levels_with_their_time) {
  testing::internal::CaptureStderr();
  log_error("too_early");
  log_to_stderr(LogLevel::warning);
  log_info("unimportant");
  log_warning("disk_slow", {{"took_ms", 12ms}});
  flush_log();
  log_to_stderr(LogLevel::off);
  const std::string text = testing::internal::GetCapturedStderr();
  EXPECT_TRUE(
      std::regex_match(text, std::regex("time=\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z "
                                        "level=warning event=disk_slow took_ms=12\n")))
      << text;
}

TEST(Logging, a_line_ends_with_the_actor_and_the_request) {
  Lines lines;
  {
    const LogScope scope("n1/raft");
    log_context().request = {0xab};
    log_info("x", {{"term", Term{3}}, {"alone", true}, {"none", ""}, {"code", -1}});
    log_context().request = {};
  }
  log_info("y");
  EXPECT_EQ(lines.all, (std::vector<std::string>{"level=info event=x term=3 alone=true code=-1 "
                                                 "actor=n1/raft request=00000000000000ab",
                                                 "level=info event=y"}));
}

TEST(Logging, a_value_cannot_forge_a_field_or_a_line_and_is_bounded) {
  Lines lines;
  log_info("x", {{"a", "b \"c\"\nevent=forged {}"}, {"d", "e=f"}, {"g", "h\r"}});
  log_info("x", {{"text", std::string(3 * log_value_bytes_max, 'a')}, {"last", 1}});
  EXPECT_EQ(lines.all[0], R"(level=info event=x a="b \"c\" event=forged {}" d="e=f" g="h ")");
  EXPECT_LT(lines.all[1].size(), log_value_bytes_max + 100);
  EXPECT_TRUE(lines.all[1].ends_with("a last=1"));
}

TEST(Logging, the_fields_of_a_debug_line_are_computed_only_if_it_is_wanted) {
  int computed = 0;
  Lines info;
  SHOAL_LOG_DEBUG("x", {{"number", ++computed}});
  EXPECT_EQ(computed, 0);
  Lines debug(LogLevel::debug);
  SHOAL_LOG_DEBUG("x", {{"number", ++computed}});
  EXPECT_EQ(debug.all, std::vector<std::string>{"level=debug event=x number=1"});
  EXPECT_TRUE(info.all.empty());
}

TEST(Logging, a_log_that_hangs_stops_nobody_and_reports_what_it_has_dropped) {
  int ends[2];
  ASSERT_EQ(pipe2(ends, O_CLOEXEC), 0);
  struct : Executor {
    void post(std::function<void()> job) override { threads.emplace_back(std::move(job)); }
    std::vector<std::jthread> threads;
  } executor;
  auto writer = std::make_unique<LineWriter>(ends[1]);
  writer->write_on(executor);
  const std::string line = std::string(1023, 'x') + "\n";
  for (size_t bytes = 0; bytes < 4 * unwritten_bytes_max; bytes += line.size()) {
    writer->add(line);
    writer->flush(std::chrono::milliseconds(1));
  }
  std::string said;
  std::thread reader([&] {
    char part[4096];
    for (ssize_t count; (count = read(ends[0], part, sizeof part)) > 0;)
      said.append(part, static_cast<size_t>(count));
  });
  writer.reset();
  close(ends[1]);
  reader.join();
  close(ends[0]);
  EXPECT_TRUE(said.starts_with(line));
  EXPECT_LT(said.size(), 3 * unwritten_bytes_max);
  EXPECT_NE(said.find("event=log_lines_dropped count="), std::string::npos);
}

}  // namespace
}  // namespace shoal
