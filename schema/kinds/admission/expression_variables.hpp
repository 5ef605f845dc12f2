#pragma once
// The variables that all expressions of admission policies and webhooks can use. Pure.

#include <vector>

#include "schema/cel/check.hpp"

namespace shoal {

// Returns object, oldObject, request and namespaceObject, with the types that Kubernetes declares.
std::vector<cel::Declaration> admission_variables();

}  // namespace shoal
