#include "actors/api/audit/log/rotating_file.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>

namespace shoal::api {
namespace {

namespace fs = std::filesystem;

std::string content(const fs::path& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

TEST(RotatingFile, keeps_the_configured_number_of_rotated_files) {
  const fs::path folder = fs::path(::testing::TempDir()) / "shoal-rotating-file";
  fs::remove_all(folder);
  fs::create_directories(folder);
  const fs::path path = folder / "audit.log";
  auto file = RotatingFile::open({.path = path, .max_bytes = 10, .max_backups = 2});
  ASSERT_TRUE(file.ok()) << file.status().message();
  for (int i = 0; i < 5; ++i) {
    const std::string lines = "line " + std::to_string(i) + "\n";
    ASSERT_TRUE(file->append(lines, WallTime(std::chrono::seconds(i))).ok());
  }
  std::set<std::string> names;
  for (const auto& entry : fs::directory_iterator(folder)) names.insert(entry.path().filename());
  const std::set<std::string> expected = {"audit-1970-01-01T00-00-03.000.log",
                                          "audit-1970-01-01T00-00-04.000.log", "audit.log"};
  EXPECT_EQ(names, expected);
  EXPECT_EQ(content(path), "line 4\n");
  EXPECT_EQ(content(folder / "audit-1970-01-01T00-00-04.000.log"), "line 3\n");
  fs::remove_all(folder);
}

}  // namespace
}  // namespace shoal::api
