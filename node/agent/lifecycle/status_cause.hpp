#pragma once
// Says why the status of a pod changes, for `shoal timeline`. Pure.

#include "schema/kinds/core/core.hpp"
#include "storage/journal/cause.hpp"

namespace shoal::agent {

// Returns the name of the Fault that killed this container at that time, or an empty text.
using FindFault = std::function<std::string(const std::string& container, WallTime ended)>;

// The reason is, for example, "container app started, ready". If a container fails or the pod stops
// being ready, the cause is an observation of the node, unless the pod was changed or is being
// deleted.
journal::Cause status_cause(const core::Pod& pod, const core::PodStatus& next,
                            const FindFault& find_fault = {});

}  // namespace shoal::agent
