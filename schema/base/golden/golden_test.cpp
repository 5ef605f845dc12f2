#include "schema/base/golden/golden.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace shoal::golden {
namespace {

std::string count_lines(const Block& block) {
  return block.command() + ": " + std::to_string(block.lines.size()) + "\n";
}

TEST(Golden, results_are_replaced_and_everything_else_stays) {
  EXPECT_EQ(replay("# note\n\na\n\nb\n----\nold\nolder\n\nc\n----\n", count_lines),
            "# note\n\na\n\nb\n----\na: 2\n\nc\n----\nc: 1\n");
}

TEST(Golden, commands_after_the_last_result_are_not_ignored) {
  EXPECT_EQ(replay("a\n", count_lines), "a\n----\na: 1\n");
}

TEST(Golden, a_wrong_result_names_its_line) {
  unsetenv("REWRITE");
  const std::string path = testing::TempDir() + "golden-" + std::to_string(getpid());
  std::ofstream(path) << "a\n----\na: 1\n\nb\n----\nb: 7\n";
  EXPECT_TRUE(check_file(path, count_lines).starts_with(path + ":7: "));
  std::filesystem::remove(path);
}

TEST(Golden, missing_files_fail) {
  EXPECT_NE(check_file("absent.txt", count_lines), "");
  EXPECT_NE(check_folder("absent", [] { return count_lines; }), "");
}

}  // namespace
}  // namespace shoal::golden
