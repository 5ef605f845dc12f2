#pragma once
// Checks that the conversions of a program lose nothing. It takes the objects of the scenario, sets
// and clears each field of each version's schema in them, and converts them there and back.

#include "tools/sdk/tester/harness.hpp"

namespace shoal::tester {

// Returns the names of the versions that the program converts, without the primary one.
std::vector<std::string> other_versions(const external::Description& description);

// Adds the number of checked objects to `round_trips`. Each field that none of these objects has
// becomes a note.
std::optional<Finding> check_conversions(Harness& harness, size_t& round_trips);

}  // namespace shoal::tester
