#pragma once
// The CEL expressions of admission policies and webhooks: the validation of match conditions, and
// the variables that all expressions can use. Pure.

#include <string>
#include <vector>

#include "schema/base/status.hpp"
#include "schema/cel/check.hpp"
#include "schema/kinds/admission/admission.hpp"

namespace shoal {

// Adds an error for each mistake in a list of conditions, including those in their expressions.
// `path` is the place of the list in the object. A policy can have the variable `params`.
void validate_match_conditions(const std::vector<admissionregistration::MatchCondition>& conditions,
                               const std::string& path, std::vector<Cause>& errors,
                               bool has_parameters = false);

// Returns object, oldObject, request and namespaceObject, with the types that Kubernetes declares.
std::vector<cel::Declaration> admission_variables();

}  // namespace shoal
