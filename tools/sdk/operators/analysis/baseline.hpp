#pragma once
// Baseline holds what all runs without faults agree on, and compares other runs with it. Anything
// that differs between those runs is masked: values, names and numbers.
//
// Only objects that the operator or the scenario has written are compared, because the others
// follow from them. Pure. Immutable.

#include <optional>

#include "tools/sdk/operators/analysis/trace.hpp"

namespace shoal::operators {

struct Difference {
  std::string object;
  std::string aspect;  // "creates", "deletes", "exists", or the path of a field
  std::string text;    // "was deleted 2 times, not once"
  bool lasts = false;  // no later write can repair it

  std::string id() const { return object + " " + aspect; }
};

class Baseline {
 public:
  // The traces are complete runs of the same scenario; there is at least one.
  explicit Baseline(const std::vector<Trace>& references);

  // Compares the end of a run, which may be incomplete, with the end of the same stage in the
  // references. With `may_skip`, the operator may have missed states, so fewer creations and
  // deletions are accepted.
  std::vector<Difference> compare(const Trace& run, bool may_skip) const;

 private:
  // One object, or all objects of a kind in a namespace whose names differ between runs.
  struct Outcome {
    std::optional<size_t> existing = 0, creates = 0, deletes = 0;  // unset: masked
    bool written = false, operator_creates = false, operator_deletes = false;
    Fields fields;
    std::set<std::string> masked_values;  // paths
    std::set<std::string> open_paths;     // beginnings of paths that are not in every run
  };
  using Outcomes = std::map<Key, Outcome>;

  Key group_of(const Key& key) const;
  Outcomes outcomes_at(const Trace& trace, size_t stage) const;
  static void mask_differences(Outcome& known, const Outcome& other);
  static void compare_counts(const Key& key, const Outcome& wanted, const Outcome& found,
                             bool may_skip, std::vector<Difference>& into);
  static void compare_fields(const Key& key, const Outcome& wanted, const Outcome& found,
                             std::vector<Difference>& into);

  std::set<Key> stable_;  // objects that appear in every reference
  std::set<Key> groups_;  // kinds and namespaces that have others
  std::vector<Outcomes> stages_;
};

// confirm() decides whether a fault is the cause of a difference, from further runs with and
// without it.

// The end of a run. A run ends at its first difference.
struct RunEnd {
  size_t step = 0;
  bool injected = false;  // the fault has had an effect
  std::vector<Difference> differences;
};

struct Confirmation {
  std::vector<Difference> differences;  // those that the fault causes
  std::string_view doubt;               // why `differences` is empty
};

// Keeps the differences of `first` that each repetition shows after its fault, and that the run
// without the fault does not show at the same step.
Confirmation confirm(const RunEnd& first, const std::vector<RunEnd>& repetitions,
                     const RunEnd& without_fault);

}  // namespace shoal::operators
