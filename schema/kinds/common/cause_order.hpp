#pragma once
// The order in which the errors of an object are reported. Pure.

#include <vector>

#include "schema/base/status.hpp"

namespace shoal {

// Validation reports errors in the order of the fields. This moves the errors of the fields that
// Kubernetes checks in another order, so that clients show the same message.
void order_like_kubernetes(std::vector<Cause>& causes);

}  // namespace shoal
