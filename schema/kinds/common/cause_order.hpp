#pragma once
// The order in which the faults of an object are reported. Pure.

#include <vector>

#include "schema/base/status.hpp"

namespace shoal {

// Validation reports faults in the order of the fields. This moves the faults of the fields that
// Kubernetes checks in another order, so that clients show the same message.
void order_like_kubernetes(std::vector<Cause>& causes);

}  // namespace shoal
