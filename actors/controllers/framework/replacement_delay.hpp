#pragma once
// The delay before a controller replaces a failed pod by one in the same place: with the same name,
// or on the same node. A node that has no room for a pod fails it at once, and would fail
// its replacement just as quickly. Pure.

#include <string>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

inline constexpr Duration replacement_delay_first = std::chrono::seconds(1);
inline constexpr Duration replacement_delay_max = std::chrono::minutes(5);

// Returns zero if the pod may be replaced now. The delay doubles with each pod of this place that
// failed before any of its containers ran, and is reset when one runs. Call this in every reconcile
// of the place, also while it has no pod (null).
Duration replacement_delay(const core::Pod* pod, const std::string& place, const Inputs& inputs);

}  // namespace shoal::controllers
