#pragma once
// Parses YAML, and therefore also JSON, into JSON trees. Like Kubernetes' clients, it follows YAML
// 1.1: unquoted words such as true and no are booleans, 1_0 is a number, and quoted text stays
// text. Aliases are expanded up to a limit. Pure. Accepts any bytes and does not throw.

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::yaml {

struct Limits {
  size_t size_max_bytes = 3u << 20;  // longer text: Code::too_large
  size_t depth_max = 100;            // nesting of maps and lists
  // Including keys and expanded aliases; text counts as one more node per 16 bytes.
  size_t nodes_max = 500'000;
};

// Returns all documents that are not empty. Code::bad_request: "yaml: line 3: …". A repeated key in
// a map is an error if `repeated` is null. Otherwise the last value counts, and each repetition is
// added to `repeated` as `line 3: key "a" already set in map`.
Result<std::vector<json::Value>> parse_all(std::string_view text, const Limits& limits = {},
                                           std::vector<std::string>* repeated = nullptr);

// Returns the only document, or null if the text is empty. More than one document is an error.
Result<json::Value> parse(std::string_view text, const Limits& limits = {});

// Returns the value of a scalar without quotes and tags.
json::Value plain_scalar(std::string_view text);

// Finds a value in YAML text, so that an error about it can name its line. `path` has the keys and
// list indexes from the root of the first document, such as {"steps", "0"}. Returns the line of the
// last key or element of the path that exists, counted from 1. Aliases are not followed. Pass only
// text that parse() has accepted.
size_t line_of(std::string_view text, const std::vector<std::string>& path);

// Prints a JSON tree as YAML in the style of Kubernetes: sorted keys, blocks, and quotes only where
// text would be read as something else.
std::string print(const json::Value& document);

}  // namespace shoal::yaml
