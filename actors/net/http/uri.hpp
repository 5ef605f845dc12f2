#pragma once
// Splits and decodes request targets. Pure functions for untrusted input. Malformed targets are
// refused.

#include <string>
#include <string_view>

#include "actors/net/http/message.hpp"
#include "schema/base/escaping.hpp"
#include "schema/base/result.hpp"

namespace shoal::http {

constexpr size_t target_bytes_max = 32 * 1024;
constexpr size_t query_parameters_max = 1024;

using shoal::percent_encode;  // for the callers that build a target

// Sets target, path, raw_query and query. Accepts "/path?query" and "http(s)://host/path?query".
// Refuses a NUL in the decoded path. Dot segments are kept, because paths are never mapped to
// files.
Status parse_target(std::string_view target, Request& request);
Result<Query> parse_query(std::string_view raw);

}  // namespace shoal::http
