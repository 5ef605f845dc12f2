#include "schema/base/log/logging.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <regex>

#include "schema/base/log/line_writer.hpp"

namespace shoal::node {
namespace {

TEST(Logging, a_line_says_when_how_bad_and_what) {
  testing::internal::CaptureStderr();
  log_event(Severity::warning, "event=disk_slow ms=12");
  flush_log();
  std::string said = testing::internal::GetCapturedStderr();
  EXPECT_TRUE(
      std::regex_match(said, std::regex("time=\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z "
                                        "level=warning event=disk_slow ms=12\n")))
      << said;
}

TEST(Logging, a_line_is_never_read_as_a_format_and_never_without_end) {
  testing::internal::CaptureStderr();
  log_event(Severity::info, "event=x text={} " + std::string(2 * log_line_bytes_max, 'a'));
  flush_log();
  std::string said = testing::internal::GetCapturedStderr();
  EXPECT_NE(said.find("text={} aaa"), std::string::npos);
  EXPECT_LT(said.size(), log_line_bytes_max + 100);
}

TEST(Logging, a_log_that_hangs_stops_nobody_and_reports_what_it_has_dropped) {
  int ends[2];
  ASSERT_EQ(pipe(ends), 0);
  auto writer = std::make_unique<LineWriter>(ends[1]);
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

TEST(Logging, what_others_said_stays_in_its_line) {
  EXPECT_EQ(quoted_text("a \"b\"\nevent=forged"), "\"a \\\"b\\\" event=forged\"");
}

}  // namespace
}  // namespace shoal::node
