#pragma once
// Validates the conditions that decide whether a webhook or a policy applies. Pure.

#include <string>
#include <vector>

#include "schema/base/status.hpp"
#include "schema/kinds/admission/admission.hpp"

namespace shoal {

// Adds an error for each mistake in a list of conditions, including those in their expressions.
// `path` is the place of the list in the object. A policy can have the variable `params`.
void validate_match_conditions(const std::vector<admissionregistration::MatchCondition>& conditions,
                               const std::string& path, std::vector<Cause>& errors,
                               bool has_parameters = false);

}  // namespace shoal
