#pragma once
// Measures JSON, so that callers can refuse work before they begin it. Pure, and linear in the size
// of the input.

#include <string_view>

#include "schema/base/json/value.hpp"
#include "schema/base/status.hpp"

namespace shoal::json {

// Three bytes of text can become a value that takes 40 to 70 bytes in each copy of a tree. The
// number of values in a request or object is therefore limited, in addition to its size.
inline constexpr size_t values_max = 300'000;

struct Extent {
  size_t values = 0;  // scalars, lists and objects; keys do not count
  size_t depth = 0;   // 0 for a scalar
};
// Accepts any bytes. The result is exact for valid JSON.
Extent extent_of(std::string_view text);

// Code::too_large: the text has more than values_max values.
Status check_values(std::string_view text);

// Returns the bytes of all keys and texts, plus 16 for each value. The time to copy or to compare a
// tree is proportional to it.
size_t weight_of(const Value& value);

}  // namespace shoal::json
