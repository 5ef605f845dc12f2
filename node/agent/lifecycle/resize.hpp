#pragma once
// In-place resize: compares the resources in a pod's spec with those of its running containers.
// The status of a container shows the resources in effect. Pure.

#include "node/agent/lifecycle/containers.hpp"

namespace shoal::agent {

enum class Resize : uint8_t { none, in_place, restart };

// Returns Resize::none until the node has admitted the new resources.
Resize resize_of(const PodInput& input, const ContainerFacts& container);
void report_resources(const PodInput& input, const ContainerFacts& container,
                      core::ContainerStatus& status);
// Returns the pod as it was before a resize that has not taken effect; nothing if there is none.
std::optional<core::Pod> before_resize(const core::Pod& pod);

}  // namespace shoal::agent
