#pragma once
// How long to wait before new pods replace those that failed at once: a node that has no room for a
// pod fails it, and its replacement would be failed just as quickly. Pure.

#include <vector>

#include "schema/base/time.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

inline constexpr Duration creation_back_off_first = std::chrono::seconds(1);
inline constexpr Duration creation_back_off_max = std::chrono::minutes(5);

// The delay doubles with each pod that failed before any of its containers ran, since the last pod
// that did run. Zero means that pods may be created now. Wrong clocks of other nodes cannot extend
// the delay.
Duration creation_back_off(const std::vector<objects::Typed<core::Pod>>& owned, WallTime now);

}  // namespace shoal::controllers
