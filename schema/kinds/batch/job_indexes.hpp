#pragma once
// Lists of the indexes of a Job, such as "1,3-5". Pure.

#include <cstdint>
#include <string_view>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal {

struct IndexSpan {
  int32_t first, last;
};

// Fails unless the indexes ascend and are less than `completions`.
Result<std::vector<IndexSpan>> parse_index_spans(std::string_view text, int32_t completions);

}  // namespace shoal
