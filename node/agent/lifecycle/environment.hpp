#pragma once
// Computes the environment of a container from envFrom and env. $(NAME) is replaced with the value
// of a variable defined earlier, also in command and args. Pure. Values may be secret, so errors
// never contain them.

#include <string>

#include "node/agent/lifecycle/sources.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::agent {

// Returns the variables in order, without duplicates. The error message can be shown to users:
// configmap "web" not found.
Result<runtime::Pairs> environment_of(const core::Pod& pod, const core::Container& container,
                                      const Sources& sources);

// Expands the command of a probe. As with the kubelet, variables with `valueFrom` are empty there.
Result<std::vector<std::string>> probe_command(const core::Container& container,
                                               const core::ExecAction& exec);

}  // namespace shoal::agent
