#pragma once
// Autoscalers of version v1 are stored as v2. Fields that v1 lacks are kept in annotations, so that
// a client that reads and writes v1 loses nothing.

#include "schema/kinds/common/behaviour.hpp"

namespace shoal {

inline constexpr int32_t cpu_usage_default = 80;  // percent, for an autoscaler without metrics

extern const Conversion autoscaler_conversion;

}  // namespace shoal
