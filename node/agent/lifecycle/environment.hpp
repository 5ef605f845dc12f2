#pragma once
// Computes the environment of a container from envFrom and env. $(NAME) is replaced with the value
// of a variable defined earlier, also in command and args. Pure. Values may be secret, so errors
// never contain them.

#include <string>
#include <string_view>

#include "node/agent/lifecycle/sources.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::agent {

// Returns the variables in order, without duplicates. The error message can be shown to users:
// configmap "web" not found.
Result<runtime::Pairs> environment_of(const core::Pod& pod, const core::Container& container,
                                      const Sources& sources);

// Replaces $(NAME) with the value of the variable, and $$ with a dollar sign. Unknown names are not
// changed.
std::string expand(std::string_view text, const runtime::Pairs& variables);
// Expands the command of a probe. As with the kubelet, variables with `valueFrom` are empty there.
std::vector<std::string> probe_command(const core::Container& container,
                                       const core::ExecAction& exec);
// Returns the first variable that the text refers to and that is unknown or empty.
std::optional<std::string> first_without_value(std::string_view text,
                                               const runtime::Pairs& variables);

}  // namespace shoal::agent
