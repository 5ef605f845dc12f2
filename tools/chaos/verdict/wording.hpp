#pragma once
// The words and number formats that the presentations of a report share, and the parts of its JSON
// document. Pure.

#include <string>
#include <string_view>

#include "schema/base/json/value.hpp"
#include "tools/chaos/verdict/report.hpp"

namespace shoal::chaos {

// The names in the JSON document, such as "never-exercised".
std::string_view outcome_name(Outcome outcome);
std::string_view result_name(RunResult result);

// Returns for example "12,345".
std::string grouped_digits(uint64_t number);
// Returns for example "1 kill" or "1,200 kills". The default plural appends an "s".
std::string count_of(uint64_t number, std::string_view singular, std::string_view plural = "");
// Returns for example "0.4 ms", "12 ms" or "1.3 s".
std::string short_duration(Duration time);
// Returns the fault's description, or else its type and its node.
std::string fault_label(const FaultRecord& fault);
// Returns the time and the text of a line, aligned with other such lines.
std::string witness_text(const WitnessLine& line);
// Replaces control characters other than line breaks, and invalid UTF-8.
std::string printable_text(std::string_view text);

// Returns milliseconds with at most three decimals, or null.
json::Value json_ms(std::optional<Duration> time);
// Returns the count, or the largest integer of JSON if it is larger.
json::Value json_count(uint64_t count);

// Returns the lanes of the timeline. Their size does not depend on the length of the run.
json::Value timeline_json(const Run& run, const Report& report);

}  // namespace shoal::chaos
