#pragma once
// Searches for faults that change an operator's result (docs/how-to/testing-operators.md). It runs
// the scenario several times without faults, derives plans, tries them, and repeats each one that
// shows a difference.

#include <atomic>

#include "tools/sdk/operators/runner/report.hpp"
#include "tools/sdk/operators/runner/trial.hpp"

namespace shoal::operators {

struct SearchOptions {
  std::string folder;  // for logs; only those of findings and of failed runs stay
  size_t jobs = 1;
  Duration budget{};        // no plan starts later
  Duration patience{};      // the time that the operator gets to repair a difference
  std::vector<Plan> plans;  // empty: they are derived
  std::set<Fault> faults;   // empty: all
  bool only_list = false;
  bool fail_fast = false;
  std::function<void(const std::string&)> say;  // gets lines of progress, one call at a time
  const std::atomic<bool>* interrupt = nullptr;
};

// Blocks. Fails only if the scenario or a plan cannot be used. Issues the certificate of
// `settings`.
Result<Report> search(TestSettings settings, const SearchOptions& options);

}  // namespace shoal::operators
