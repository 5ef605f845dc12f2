#pragma once
// How long a failed pod stays before its controller replaces it by one in the same place: with the
// same name, or on the same node. A node that has no room for a pod fails it at once, and would
// fail its replacement just as quickly. Pure.

#include <string>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

inline constexpr Duration replacement_delay_first = std::chrono::seconds(1);
inline constexpr Duration replacement_delay_max = std::chrono::minutes(5);

// Zero: replace the pod now. The delay doubles with each pod of this place that failed before any
// container of it ran, and ends when one does run. Call this at every look at the place, also while
// it has no pod (null).
Duration replacement_delay(const core::Pod* pod, const std::string& place, const Inputs& inputs);

}  // namespace shoal::controllers
