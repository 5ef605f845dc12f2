#include "schema/base/json/simdjson_errors.hpp"

#include <simdjson.h>

#include <charconv>

#include "schema/base/json/parse.hpp"

namespace shoal::json {
namespace {

// Returns the UTF-16 code unit of the \u escape at `at`, or 0 if there is none.
unsigned escaped_unit(std::string_view text, size_t at) {
  unsigned unit = 0;
  if (at + 6 <= text.size() && text.substr(at, 2) == "\\u")
    std::from_chars(text.data() + at + 2, text.data() + at + 6, unit, 16);
  return unit;
}

// Replaces each escaped surrogate without a partner by U+FFFD, as Go does.
std::string repair_surrogates(std::string text) {
  const auto is_high = [&](size_t at) { return (escaped_unit(text, at) & 0xfc00) == 0xd800; };
  const auto is_low = [&](size_t at) { return (escaped_unit(text, at) & 0xfc00) == 0xdc00; };
  for (size_t at = text.find('\\'); at != std::string::npos; at = text.find('\\', at + 2)) {
    if (is_high(at) && is_low(at + 6))
      at += 6;
    else if (is_high(at) || is_low(at))
      text.replace(at + 2, 4, "fffd");
  }
  return text;
}

}  // namespace

Status too_long(size_t limit_bytes) {
  return {Code::too_large, "JSON text is longer than " + std::to_string(limit_bytes) + " bytes"};
}

Status parse_error(int simdjson_error, std::string_view text) {
  const auto error = static_cast<simdjson::error_code>(simdjson_error);
  if (error == simdjson::DEPTH_ERROR) return {Code::bad_request, "exceeded max depth"};
  if (std::string words = syntax_error(text); !words.empty()) return {Code::bad_request, words};
  return {Code::bad_request, std::string("json: ") + simdjson::error_message(error)};
}

std::string rewrite_for_simdjson(int simdjson_error, std::string_view text) {
  // The error code for large integers depends on simdjson's version. If the syntax is right and the
  // nesting is not too deep, no other cause remains.
  if (simdjson_error == simdjson::DEPTH_ERROR || !syntax_error(text).empty()) return "";
  return widen_integers(repair_surrogates(repair_utf8(text)));
}

}  // namespace shoal::json
