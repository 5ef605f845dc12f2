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

// Doubles with each pod that failed before any container of it ran, since the last one that did
// run. Zero: create now. Never longer than the whole delay, whatever the clocks of other nodes say.
Duration creation_back_off(const std::vector<objects::Typed<core::Pod>>& owned, WallTime now);

}  // namespace shoal::controllers
