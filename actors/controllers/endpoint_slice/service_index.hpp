#pragma once
// Finds the Services of a pod without reading all Services of its namespace. Thread safe.

#include "schema/kinds/common/meta.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

// Returns the sorted names of the Services that select the pod. A Service with an empty selector
// selects no pods, because its endpoints are managed by others.
std::vector<std::string> services_of(const objects::View& view, const meta::ObjectMeta& pod);

}  // namespace shoal::controllers
