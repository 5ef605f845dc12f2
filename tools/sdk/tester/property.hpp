#pragma once
// The properties that a program is tested for, and the verdict on each of their runs.

#include "tools/sdk/tester/harness.hpp"
#include "tools/sdk/tester/run.hpp"

namespace shoal::tester {

// Baseline runs the steps of a scenario without faults, and compares other runs with that run.
class Baseline {
 public:
  Baseline(Harness& harness, Steps steps, Ending ending = Ending::deletion,
           std::vector<MonoTime> pace = {});

  Harness& harness() const { return harness_; }
  const Attempt& attempt() const { return attempt_; }
  const Outcome& outcome() const { return outcome_; }
  // Plays the attempt, and returns what is wrong with it.
  std::optional<Finding> judge(const Attempt& attempt);
  // Whether the last attempt has tested what it should. The API may refuse a generated object.
  bool took_place() const { return took_place_; }

 private:
  // The fields that differ even between runs without faults: times, addresses, and values that
  // depend on them.
  struct Noise {
    std::set<std::pair<std::string, std::string>> fields;  // kind and path; no path: names
    std::set<size_t> steps;                                // that may fail
  };
  const Noise& noise();
  std::optional<Finding> judge_once(const Attempt& attempt);
  std::optional<Finding> judge_result(const Attempt& attempt, const Outcome& outcome);
  std::optional<Finding> judge_twin(Attempt attempt, Outcome outcome);
  std::optional<Finding> compare(const Outcome& outcome);
  std::optional<Finding> find_duplicate(const Outcome& outcome);
  bool is_noise(const Difference& change, const Outcome& outcome);

  Harness& harness_;
  Attempt attempt_;
  Outcome outcome_;
  std::optional<Noise> noise_;
  bool took_place_ = true;
};

struct Property {
  std::string_view name;  // for --only
  std::string_view summary;
  std::vector<Attempt> (*attempts)(const Baseline& baseline);  // the simplest ones first
};

// The first is `scenario`, which has no attempts besides the baseline.
std::span<const Property> properties();

// The following functions (purity.cpp) check that a decision depends only on its input. The
// recorded calls are repeated in other orders, in fresh processes and in the one that has made
// them.

// Repeats the first `count` calls backwards in a fresh process. A value that the program has kept
// from an early call then comes from a late one.
std::optional<Finding> replay_backwards(Harness& harness, size_t count);

// Repeats a sample of all calls in a random order, in a fresh process and in the old one. It waits
// until `not_before`, so that a real clock shows another second than in the first calls.
std::optional<Finding> replay_shuffled(Harness& harness, MonoTime not_before);

// Repeats the calls that make keys and passwords, with the same seed and with another one.
std::optional<Finding> find_predictable_secret(Harness& harness);

// Explains Harness::contradiction, which must be set.
Finding explain_contradiction(Harness& harness);

}  // namespace shoal::tester
