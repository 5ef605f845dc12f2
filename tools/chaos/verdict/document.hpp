#pragma once
// The parts of the report's JSON document. Pure.

#include "schema/base/json/value.hpp"
#include "tools/chaos/verdict/report.hpp"

namespace shoal::chaos {

// Returns milliseconds with at most three decimals, or null.
json::Value json_ms(std::optional<Duration> time);
json::Value json_count(uint64_t count);

// Returns the lanes of the timeline. Their size does not depend on the length of the run.
json::Value timeline_json(const Run& run, const Report& report);

}  // namespace shoal::chaos
