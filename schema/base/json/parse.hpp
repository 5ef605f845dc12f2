#pragma once
// Parses JSON text into trees. It accepts the same text as Go's encoding/json (invalid UTF-8
// becomes U+FFFD) and returns the same error messages, because clients see them. If a key is
// repeated, it keeps its first position and its last value. Pure. Accepts any bytes.

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::json {

struct ParseLimits {
  size_t size_max_bytes = 32u << 20;  // for longer text: Code::too_large
  size_t depth_max = 1000;            // for deeper nesting: Code::bad_request
};

// Code::bad_request, with Go's message: the text is malformed. If `duplicates` is given, it
// receives the paths of repeated keys (at most 100).
Result<Value> parse(std::string_view text, const ParseLimits& limits = {},
                    std::vector<std::string>* duplicates = nullptr);

// Returns the message of Go's encoding/json for malformed text, for example "invalid character 'x'
// looking for beginning of value". Empty if the text is valid.
std::string syntax_error(std::string_view text);

// Replaces invalid UTF-8 with U+FFFD, like Go's decoder.
std::string repair_utf8(std::string_view text);

// Rewrites integers that may need more than 64 bits as floating-point numbers, by appending e0. The
// text must be valid JSON.
std::string widen_integers(std::string_view text);

}  // namespace shoal::json
