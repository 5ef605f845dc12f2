#pragma once
// Says why the status of a pod changes, for `shoal timeline`. Pure.

#include "schema/kinds/core/core.hpp"
#include "storage/journal/cause.hpp"

namespace shoal::agent {

// The reason is, for example, "container app started, ready". A container that fails, or a pod that
// stops being ready, is an observation of the node, unless the pod was changed or is being deleted.
journal::Cause status_cause(const core::Pod& pod, const core::PodStatus& next);

}  // namespace shoal::agent
