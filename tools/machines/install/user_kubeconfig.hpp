#pragma once
// The user's own kubeconfig, to which `shoal create` adds a context, as other installers do.

#include <string>

#include "schema/base/result.hpp"

namespace shoal::install {

// The contexts of `shoal create` begin with this.
inline constexpr std::string_view context_prefix = "shoal-";

// Returns the first file of $KUBECONFIG, or else ~/.kube/config.
std::string default_kubeconfig_path();

// Returns an error if the file could not be changed. Changes nothing.
Status check_kubeconfig(const std::string& path);

// Rewrites a kubeconfig that a node has issued, with only the address and the embedded credentials
// of its first cluster and user. Other fields could make kubectl run a program or send a file of
// the workstation. Pure.
Result<std::string> plain_kubeconfig(const std::string& issued);

// Adds the same fields of `issued` to `present` as the current context `name`, or
// replaces them. Everything else stays, except for comments and the order of keys. Pure.
Result<std::string> merge_kubeconfig(const std::string& present, const std::string& issued,
                                     const std::string& name);
Status add_to_kubeconfig(const std::string& path, const std::string& issued,
                         const std::string& name);

}  // namespace shoal::install
