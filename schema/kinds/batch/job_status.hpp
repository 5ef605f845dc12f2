#pragma once
// Rules for the status of a Job, which other controllers write if the Job has managedBy. Pure.

#include <cstdint>
#include <string_view>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/kinds/common/behaviour.hpp"

namespace shoal {

// Reports only the violations that the old status did not have.
void validate_job_status(const schema::Box& next, const schema::Box& old,
                         std::vector<Cause>& errors);

// A range in a list of Job indexes such as "1,3-5".
struct IndexSpan {
  int32_t first, last;
};

// Fails unless the indexes ascend and are less than `completions`.
Result<std::vector<IndexSpan>> parse_index_spans(std::string_view text, int32_t completions);

}  // namespace shoal
