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

}  // namespace shoal::agent
