#pragma once
// The properties that a program is tested for. Each one derives attempts from the run without
// faults. docs/reference/controller-test.md describes them.

#include "tools/sdk/tester/baseline.hpp"

namespace shoal::tester {

struct Property {
  std::string_view name;     // for --only and `skip`
  std::string_view summary;  // for the report
  // Returns the attempts, the simplest ones first. It plays none of them.
  std::vector<Attempt> (*attempts)(const Baseline& baseline);
};

// The first is `scenario`, which has no attempts besides the baseline.
std::span<const Property> properties();

}  // namespace shoal::tester
