#pragma once
// Merges the security contexts of a pod and of one of its containers into settings for the runtime:
// user, groups, capabilities, privileges. Pure.

#include "node/runtime/spec.hpp"
#include "schema/base/result.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::agent {

// Programs run as spec.image_user by default, or as `node_user` without an image. An error says why
// the container must not start (Kubernetes' CreateContainerConfigError).
Status set_security(const core::Pod& pod, const core::Container& container, uint32_t node_user,
                    runtime::ContainerSpec& spec);

// Returns the number of a signal such as "SIGUSR1" or "SIGRTMIN+3", or 0 if it does not exist.
int signal_number(std::string_view name);

// Sets the security fields of the sandbox, and what the pod requires of the runtime.
void set_security(const core::Pod& pod, runtime::SandboxSpec& spec);

// Finds the security fields of a pod that not every runtime can apply. A runtime that lacks one of
// them refuses the pod; see docs/reference/pod-security.md.
// Includes the requirements of all containers except ephemeral ones, so that a runtime refuses the
// whole pod before it starts any container.
std::vector<runtime::Requirement> requirements_of(const core::PodSpec& pod);
std::vector<runtime::Requirement> requirements_of(const core::PodSpec& pod,
                                                  const core::Container& container);

}  // namespace shoal::agent
