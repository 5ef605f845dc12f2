#pragma once
// Turns the status of a Controller into the lines that `shoal controller run` prints. Pure.

#include <map>
#include <string>
#include <vector>

#include "schema/base/json/value.hpp"

namespace shoal::cli {

class ControllerChanges {
 public:
  // Returns a line for everything that differs from the last call. The first call reports only the
  // active process and its problems, and nothing about earlier sessions.
  std::vector<std::string> since_last(const json::Value& controller);

 private:
  bool first_ = true;
  std::map<std::string, std::string> lines_;  // by subject
};

}  // namespace shoal::cli
