#include "tools/cli/terminal.hpp"

#include <gtest/gtest.h>

#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

TEST(Terminal, gets_no_control_characters) {
  testing::internal::CaptureStdout();
  print("\u009b2J \x1b[2J \x9b \x7f\r\t\u00a0\u00db\n");
  EXPECT_EQ(testing::internal::GetCapturedStdout(),
            "\\u009b2J \\u001b[2J \ufffd \\u007f\\u000d\t\u00a0\u00db\n");
  testing::internal::CaptureStderr();
  say("\u0085");
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "shoal: \\u0085\n");
}

}  // namespace
}  // namespace shoal::cli
