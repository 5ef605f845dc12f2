#pragma once
// Splits and decodes request targets. Pure functions for untrusted input. Malformed targets are
// refused.

#include <string>
#include <string_view>

#include "actors/net/http/message.hpp"
#include "schema/base/result.hpp"

namespace shoal::http {

constexpr size_t target_bytes_max = 32 * 1024;
constexpr size_t query_parameters_max = 1024;

// Decodes %XX, and with plus_is_space also '+' as in query strings. Refuses invalid escapes.
Result<std::string> percent_decode(std::string_view text, bool plus_is_space);
// Encodes all characters except unreserved ones, and '/' if keep_slash is set.
std::string percent_encode(std::string_view text, bool keep_slash);

// Sets target, path, raw_query and query. Accepts "/path?query" and "http(s)://host/path?query".
// Refuses a NUL in the decoded path. Dot segments are kept, because paths are never mapped to
// files.
Status parse_target(std::string_view target, Request& request);
Result<Query> parse_query(std::string_view raw);

}  // namespace shoal::http
