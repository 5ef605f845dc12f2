#pragma once
// Looks for a shorter story of a finding, by removing steps and objects from the scenario.

#include "tools/sdk/tester/property.hpp"

namespace shoal::tester {

// Returns a finding with the same mistake and the shortest story that was found, which may be
// `finding` itself. `property` has found it. No attempt begins after Launch::answer_timeout.
Finding with_shortest_story(Harness& harness, const Property& property, Finding finding);

}  // namespace shoal::tester
