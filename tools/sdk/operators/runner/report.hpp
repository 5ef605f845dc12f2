#pragma once
// Report is the result of `shoal test-operator`. Its functions are pure.

#include "schema/base/time.hpp"
#include "tools/sdk/operators/analysis/baseline.hpp"
#include "tools/sdk/operators/analysis/plan.hpp"

namespace shoal::operators {

struct Finding {
  Plan plan;
  size_t step = 0;  // after which the cluster differed
  std::vector<Difference> differences;
  std::vector<Write> writes_after_fault;
  std::vector<Plan> similar;  // plans with the same kind of fault and the same differences
  std::string logs;           // a folder
  Duration found_after{};
};

struct Report {
  std::vector<Plan> plans;
  size_t tried = 0;
  std::vector<Plan> without_effect;  // the moment of the fault did not come
  std::vector<Plan> unconfirmed;     // the difference did not repeat, or also came without a fault
  std::vector<Finding> findings;
  std::vector<std::string> errors;  // of runs that could not be completed
  std::string ended_early;          // the reason
  bool interrupted = false;
  Duration duration{};

  // 0: no difference. 1: at least one. 3: inconclusive.
  int exit_code() const;
};

// `repeat` returns the command line that repeats a plan.
using RepeatCommand = std::function<std::string(const Plan&)>;
std::string report_text(const Report& report, const RepeatCommand& repeat);
json::Value report_json(const Report& report, const RepeatCommand& repeat);

}  // namespace shoal::operators
