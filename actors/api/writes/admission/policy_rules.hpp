#pragma once
// Validates admission policies when they are written. Their expressions are checked with the
// variables that policies have (policy_input.hpp). Pure.

#include <vector>

#include "schema/base/status.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal::api {

// Adds an error for each mistake. Ignores objects that are not policies.
void validate_policy(const schema::Box& object, std::vector<Cause>& errors);

}  // namespace shoal::api
