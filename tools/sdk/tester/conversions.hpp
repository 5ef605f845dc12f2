#pragma once
// Checks that the conversions of a program lose nothing. It takes the objects of the scenario, sets
// and clears each field of each version's schema in them, and converts them there and back.

#include "tools/sdk/tester/harness.hpp"

namespace shoal::tester {

// The names of the versions that the program converts, without the primary one.
std::vector<std::string> other_versions(const external::Description& description);

// Counts the objects that it has checked. The fields that none of them has become notes.
std::optional<Finding> check_conversions(Harness& harness, size_t& round_trips);

}  // namespace shoal::tester
