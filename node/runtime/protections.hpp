#pragma once
// Compares what a pod requires with what a runtime offers. Runtimes ignore the fields that they do
// not know, so a pod would otherwise run with less protection than its author and admission
// assume. Pure.

#include <set>

#include "node/runtime/spec.hpp"
#include "schema/base/status.hpp"

namespace shoal::runtime {

using Protections = std::set<Protection>;

// Code::invalid names the first field that cannot be applied. `runtime` is its name in the message.
Status check_requirements(const std::vector<Requirement>& requirements, const Protections& offered,
                          const std::string& runtime);

}  // namespace shoal::runtime
