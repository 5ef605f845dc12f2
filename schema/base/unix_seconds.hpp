#pragma once
// Unix time in whole seconds. Pure.

#include "schema/base/time.hpp"

namespace shoal {

inline int64_t unix_seconds(WallTime time) {
  return std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count();
}

}  // namespace shoal
