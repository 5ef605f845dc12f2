#pragma once
// Violations collects the problems that checkers find, each with the name of its checker.

#include <string>
#include <vector>

#include "schema/base/time.hpp"

namespace shoal::sim {

struct Violation {
  std::string checker;
  std::string what;
};

inline constexpr size_t violations_max = 100;  // for one run; the first ones matter most

// Formats a simulated time or a duration for the text of a violation: "12.3 s".
inline std::string seconds_text(Duration time) {
  return std::to_string(time / 1s) + "." + std::to_string(time / 100ms % 10) + " s";
}

class Violations {
 public:
  void add(std::string checker, std::string what) {
    if (all_.size() < violations_max) all_.push_back({std::move(checker), std::move(what)});
  }
  const std::vector<Violation>& all() const { return all_; }
  bool empty() const { return all_.empty(); }

 private:
  std::vector<Violation> all_;
};

}  // namespace shoal::sim
