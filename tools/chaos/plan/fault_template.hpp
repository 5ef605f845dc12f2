#pragma once
// Reads one fault of a game day. Pure.

#include "tools/chaos/plan/fields.hpp"
#include "tools/chaos/plan/game_day.hpp"

namespace shoal::chaos {

// Checks the fields of the fault with the rules of the API.
Result<FaultTemplate> read_fault_template(const YamlFields& fields);

}  // namespace shoal::chaos
