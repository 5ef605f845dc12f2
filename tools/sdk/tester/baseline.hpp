#pragma once
// Baseline plays the steps of a scenario without faults, and judges other runs by comparing them
// with that run. Not thread safe.

#include "tools/sdk/tester/run.hpp"

namespace shoal::tester {

class Baseline {
 public:
  // Makes the run without faults. `pace` becomes its Attempt::pace.
  Baseline(Harness& harness, Steps steps, Ending ending = Ending::deletion,
           std::vector<MonoTime> pace = {});

  Harness& harness() const { return harness_; }
  // Both belong to the run without faults.
  const Attempt& attempt() const { return attempt_; }
  const Outcome& outcome() const { return outcome_; }

  struct Judged {
    std::optional<Finding> finding = {};
    // Whether the attempt has tested what it should. The API may refuse a generated object, and a
    // run may end without the call that was to be interrupted.
    bool took_place = true;
  };
  // Plays the attempt, and as many further runs as are needed to confirm a finding.
  Judged judge(const Attempt& attempt);

 private:
  // What differs even between runs without faults: times, addresses, and all that depends on them.
  struct Noise {
    std::set<FieldOfKind> fields;  // an empty path stands for the names of the objects
    std::set<size_t> steps;        // the numbers of steps that may fail
  };
  // A difference between this baseline, on the left, and another run.
  struct Deviation {
    size_t step = 0;
    Difference difference;
  };

  Judged judge_once(const Attempt& attempt);
  Judged judge_change(const Attempt& attempt);
  std::optional<Finding> judge_outcome(const Attempt& attempt, const Outcome& outcome);
  std::optional<Finding> judge_twin(Attempt attempt, TwinOutcome twin);
  std::optional<Finding> judge_result(const Attempt& attempt, const Outcome& outcome);

  std::vector<Deviation> deviations(const Outcome& outcome) const;
  std::optional<Finding> find_duplicate(const Outcome& outcome);
  std::optional<Finding> compare(const Outcome& outcome);
  bool is_noise(const Difference& difference, const Outcome& outcome);
  bool differs_only_in_id(const Difference& difference, const Outcome& outcome) const;
  const Noise& noise();

  Harness& harness_;
  Attempt attempt_;
  Outcome outcome_;
  std::optional<Noise> noise_;  // costs several runs, so it is unset until it is needed
};

}  // namespace shoal::tester
