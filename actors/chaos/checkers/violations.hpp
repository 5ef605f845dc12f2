#pragma once
// Violations collects the results of checkers: how many checks each has made, and the problems that
// it has found. Pure.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/time.hpp"

namespace shoal::chaos {

// One line of the history that shows a violation.
struct WitnessLine {
  std::optional<Duration> at;  // empty for a change of which only the revision is known
  std::string text;
};

struct Violation {
  std::string checker;
  std::string what;
  std::optional<Duration> at;
  std::vector<WitnessLine> witness;  // the shortest piece of history that shows it
};

inline constexpr size_t violations_max = 100;  // later ones are only counted

// Formats a time or a duration for the text of a violation: "12.3 s".
inline std::string seconds_text(Duration time) {
  return std::to_string(time / 1s) + "." + std::to_string(time / 100ms % 10) + " s";
}

class Violations {
 public:
  void add(std::string checker, std::string what) { add({std::move(checker), std::move(what)}); }
  void add(Violation violation) {
    ++tally(violation.checker).found;
    if (all_.size() < violations_max) all_.push_back(std::move(violation));
  }
  // Counts a check, whatever its result.
  void checked(std::string_view checker) { ++tally(checker).checks; }

  const std::vector<Violation>& all() const { return all_; }
  bool empty() const { return all_.empty(); }

  struct Tally {
    uint64_t checks = 0;
    uint64_t found = 0;  // includes the violations that were not kept
  };
  // Returns the sum for all checkers whose name begins with `prefix`.
  Tally total(std::string_view prefix) const {
    Tally sum;
    for (const auto& [checker, one] : tallies_)
      if (checker.starts_with(prefix)) sum = {sum.checks + one.checks, sum.found + one.found};
    return sum;
  }

 private:
  Tally& tally(std::string_view checker) {
    const auto found = tallies_.find(checker);
    return found != tallies_.end() ? found->second : tallies_[std::string(checker)];
  }

  std::vector<Violation> all_;
  std::map<std::string, Tally, std::less<>> tallies_;
};

}  // namespace shoal::chaos
