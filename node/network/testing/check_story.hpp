#pragma once
// Runs text tests with the commands of actors/controllers/testing/story.hpp, or a test's own.

#include <gtest/gtest.h>

#include <fstream>
#include <functional>

#include "actors/controllers/testing/story.hpp"

namespace shoal::network {

// `run` returns the result of a command. With REWRITE=1, the results are written to the file.
inline void check_story(const std::string& path,
                        const std::function<std::string(const std::string&)>& run) {
  std::ifstream file(path);
  ASSERT_TRUE(file) << path;
  std::string expected, actual, command;
  bool in_result = false;
  for (std::string line; std::getline(file, line); expected += line + "\n") {
    if (in_result) {
      in_result = !line.empty();
      if (!in_result) actual += "\n";
    } else if (line == "----") {
      actual += command + "----\n" + run(command);
      command.clear();
      in_result = true;
    } else {
      command += line + "\n";
    }
  }
  if (std::getenv("REWRITE"))
    std::ofstream(path) << actual;
  else
    EXPECT_EQ(expected, actual) << path;
}

}  // namespace shoal::network
