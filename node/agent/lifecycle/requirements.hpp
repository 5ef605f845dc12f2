#pragma once
// Finds the security fields of a pod that not every runtime can apply. A runtime that lacks one of
// them refuses the pod; see docs/reference/pod-security.md. Pure.

#include "node/runtime/spec.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::agent {

// Includes the requirements of all containers except ephemeral ones, so that a runtime refuses the
// whole pod before it starts any container.
std::vector<runtime::Requirement> requirements_of(const core::PodSpec& pod);
std::vector<runtime::Requirement> requirements_of(const core::PodSpec& pod,
                                                  const core::Container& container);

}  // namespace shoal::agent
