#include "schema/base/files.hpp"

#include <gtest/gtest.h>

#include <filesystem>

namespace shoal {
namespace {

TEST(Files, reading_stops_at_the_limit) {
  for (const size_t limit : {0, 1, 4096, 4097, 10'000})
    EXPECT_EQ(read_file("/dev/zero", limit), std::string(limit, '\0'));
}

TEST(Files, reads_a_file_whose_size_is_reported_as_zero) {
  EXPECT_EQ(read_file("/proc/sys/kernel/ostype"), "Linux\n");
  EXPECT_EQ(*read_whole_file("/proc/sys/kernel/ostype"), "Linux\n");
}

TEST(Files, an_error_names_the_file_and_the_reason) {
  EXPECT_EQ(read_file("absent"), "");
  EXPECT_EQ(read_whole_file("absent").status().message(), "absent: No such file or directory");
  EXPECT_EQ(read_whole_file("/proc").status().message(), "/proc: Is a directory");
  EXPECT_EQ(*read_whole_file("/dev/null"), "");
}

TEST(Files, a_write_replaces_the_file_or_leaves_nothing_behind) {
  namespace fs = std::filesystem;
  const std::string folder = testing::TempDir() + "files-" + std::to_string(getpid());
  EXPECT_EQ(write_private_file(folder + "/file", "").code(), Code::not_found);
  fs::create_directories(folder + "/directory");
  EXPECT_EQ(write_private_file(folder + "/file", "a longer text"), Status());
  EXPECT_EQ(write_private_file(folder + "/file", "new", false), Status());
  EXPECT_EQ(read_file(folder + "/file"), "new");
  EXPECT_EQ(fs::status(folder + "/file").permissions(), fs::perms(0600));
  EXPECT_FALSE(write_private_file(folder + "/directory", "text").ok());
  EXPECT_EQ(errno, EISDIR);
  EXPECT_EQ(fs::remove_all(folder), 3u);
}

}  // namespace
}  // namespace shoal
