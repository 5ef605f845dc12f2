#pragma once
// Error messages for text that simdjson refuses, for the two files that call it (json/parse.cpp and
// walk/json_decode.cpp). Error codes are simdjson's, as numbers. Pure.

#include <string>
#include <string_view>

#include "schema/base/status.hpp"

namespace shoal::json {

Status too_long(size_t limit_bytes);
Status parse_error(int simdjson_error, std::string_view text);

// Go accepts some text that simdjson refuses: invalid UTF-8 and integers with more than 64 bits.
// This returns the text in a form that both accept, or an empty string if it has another error.
std::string rewrite_for_simdjson(int simdjson_error, std::string_view text);

}  // namespace shoal::json
