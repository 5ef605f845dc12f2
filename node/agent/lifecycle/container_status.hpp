#pragma once
// Computes the status of one container: state, last state and restart count. Pure; a part of
// status.hpp.

#include "node/agent/lifecycle/containers.hpp"

namespace shoal::agent {

const char* reason_of(const runtime::Exit& exit);  // such as OOMKilled
core::ContainerStatus container_status(const PodInput& input, const ContainerFacts& container,
                                       const std::string& phase, bool pod_initialized);

}  // namespace shoal::agent
