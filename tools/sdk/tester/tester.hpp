#pragma once
// Tests the program of a controller without a cluster (docs/reference/controller-test.md).

#include <optional>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "tools/sdk/tester/finding.hpp"

namespace shoal::tester {

struct Options {
  std::string program;   // as the user has written it
  std::string scenario;  // empty: scenario.yaml of the project
  uint64_t seed = 1;
  std::string only;  // a property; empty: all
  Duration timeout{};
  bool verbose = false;
};

struct Verdict {
  struct Tested {
    std::string property, summary;
    size_t runs = 0, planned = 0;  // fewer runs: the time was up, or something was found
  };
  std::string controller;
  std::vector<Tested> tested;
  std::optional<Finding> finding;
  std::string failed_property;
  std::string repeat;    // the command that shows the finding again
  Story baseline_story;  // of the run without faults
  std::vector<std::string> notes;
  Duration took{};
};

// An error means that the test could not begin.
Result<Verdict> test(const Options& options);

// report.cpp
std::string as_text(const Verdict& verdict, const Options& options);
std::string as_json(const Verdict& verdict, const Options& options);

}  // namespace shoal::tester
