#pragma once
// Converts times and durations from and to text, as CEL does. Pure.

#include <optional>
#include <string>
#include <string_view>

#include "schema/cel/value.hpp"

namespace shoal::cel {

std::optional<Timestamp> parse_timestamp(std::string_view text);  // RFC 3339
std::optional<Timestamp> parse_date(std::string_view text);       // 2006-01-02
std::optional<Duration> parse_duration(std::string_view text);    // 1h30m
// The format "duration" of schemas: also a text with numbers and units, such as "2 weeks 1d".
std::optional<Duration> parse_worded_duration(std::string_view text);
std::string to_text(Timestamp time);     // RFC 3339, in UTC
std::string to_text(Duration duration);  // 5400s

}  // namespace shoal::cel
