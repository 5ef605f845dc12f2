#pragma once
// Tests the program of a controller without a cluster (docs/reference/controller-test.md).

#include <optional>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "tools/sdk/tester/finding.hpp"

namespace shoal::tester {

// The command line of `shoal controller test`.
struct Options {
  std::string program;   // as the user has written it; empty: the current folder
  std::string scenario;  // a file; empty: scenario.yaml of the project
  uint64_t seed = 1;
  std::string only;      // a property; empty: all
  Duration timeout{};    // of the whole test, in real time
  bool verbose = false;  // shows the program's output, and the story of the run without faults
};

struct Verdict {
  struct Tested {
    std::string property;
    std::string summary;
    // The runs that were made. They are fewer than planned if the time was up, or after a finding.
    size_t runs = 0;
    // An attempt that has tested nothing, such as one that the API refuses, is taken off the plan.
    size_t planned = 0;
  };

  std::string controller;  // its name; empty if the program has not described itself
  std::vector<Tested> tested;
  std::optional<Finding> finding;  // unset if and only if the test has passed
  std::string failed_property;     // that has led to the finding; may be empty
  std::string repeat;              // the command that shows the finding again
  Story baseline_story;            // of the run without faults
  std::vector<std::string> notes;
  Duration took{};  // real time
};

// Blocks until the test is over. An error means that the test could not begin.
Result<Verdict> test(const Options& options);

// Both return the whole output of the command. They are implemented in report.cpp.
std::string as_text(const Verdict& verdict, const Options& options);
std::string as_json(const Verdict& verdict, const Options& options);

}  // namespace shoal::tester
