#pragma once
// Finds a value in YAML text, so that an error about it can name its line. Pure.

#include <string>
#include <string_view>
#include <vector>

namespace shoal::yaml {

// `path` has the keys and list indexes from the root of the first document, such as {"steps", "0"}.
// Returns the line of the last key or element of the path that exists, counted from 1. Aliases are
// not followed. Pass only text that parse() has accepted.
size_t line_of(std::string_view text, const std::vector<std::string>& path);

}  // namespace shoal::yaml
