#pragma once
// The properties that a program is tested for, and the verdict on each of their runs.

#include "tools/sdk/tester/run.hpp"

namespace shoal::tester {

// Baseline runs the steps of a scenario without faults, and compares other runs with that run.
class Baseline {
 public:
  Baseline(Harness& harness, Steps steps, Ending ending = Ending::deletion);

  Harness& harness() const { return harness_; }
  const Attempt& attempt() const { return attempt_; }
  const Outcome& outcome() const { return outcome_; }
  // Plays the attempt, and returns what is wrong with it.
  std::optional<Finding> judge(const Attempt& attempt);

 private:
  // The fields that differ even between runs without faults: times, addresses, and values that
  // depend on them.
  struct Noise {
    std::set<std::pair<std::string, std::string>> fields;  // kind and path; no path: names
    std::set<size_t> steps;                                // that may fail
  };
  const Noise& noise();
  std::optional<Finding> compare(const Outcome& outcome);

  Harness& harness_;
  Attempt attempt_;
  Outcome outcome_;
  std::optional<Noise> noise_;
};

struct Property {
  std::string_view name;  // for --only
  std::string_view summary;
  std::vector<Attempt> (*attempts)(const Baseline& baseline);  // the simplest ones first
};

// The first is `scenario`, which has no attempts besides the baseline.
std::span<const Property> properties();

}  // namespace shoal::tester
