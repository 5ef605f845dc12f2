#pragma once
// The maximum number of requirements in a selector of a query. A list or a watch evaluates them for
// every object.

#include <cstddef>

namespace shoal::schema {

inline constexpr size_t query_requirements_max = 128;

}  // namespace shoal::schema
