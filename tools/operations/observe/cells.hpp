#pragma once
// Formats the table cells that the commands of this folder share. Pure.

#include <string>
#include <string_view>

#include "schema/model/api/time.hpp"

namespace shoal::observe {

// Formats a non-negative number with one decimal place. fmt 9.1 prints 9.96 as "10." with {:.1f}.
std::string with_tenths(double number);
// Two or three digits and a unit: 85us, 1.2ms, 340ms, 3.0s, 12m05s.
std::string short_duration(double seconds);
// The time of day in UTC: 18:22:01.120.
std::string time_of_day(const api::MicroTime& time);
// Replaces all but printable ASCII by '?'. Tenants choose names, which must not control a terminal.
std::string printable(std::string_view text);
// Takes an actor's path, or its name as kubectl prints it.
std::string path_of_argument(std::string_view word);

}  // namespace shoal::observe
