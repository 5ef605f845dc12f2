#pragma once
// Computes the status of a pod and its containers from the same input as decide(). Parts that have
// not changed are kept exactly, including transition times, so that an unchanged status causes no
// write. Conditions that others have set are kept. Pure.

#include "node/agent/lifecycle/containers.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"

namespace shoal::agent {

const char* reason_of(const runtime::Exit& exit);  // such as OOMKilled
core::ContainerStatus container_status(const PodInput& input, const ContainerFacts& container,
                                       const std::string& phase, bool pod_initialized);

core::PodStatus status_of(const PodInput& input);

// "process://<uid>/<container>/<attempt>"
std::string container_id(const std::string& runtime, const Uid& uid, const std::string& container,
                         uint32_t attempt);

}  // namespace shoal::agent
