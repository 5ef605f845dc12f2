#pragma once
// Prints JSON exactly as Go's encoding/json prints a map: without white space, with sorted members,
// and with the characters of HTML escaped. For texts that clients compare byte by byte. Pure.

#include <string>

#include "schema/base/json/value.hpp"

namespace shoal::json {

std::string go_print(Value value);

}  // namespace shoal::json
