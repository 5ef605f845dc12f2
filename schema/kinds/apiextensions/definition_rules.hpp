#pragma once
// Validation of CustomResourceDefinitions. Used by custom_resource_definition_behaviour.cpp only.

#include <string>

#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/common/rules_of.hpp"

namespace shoal {

void validate_definition(const apiextensions::CustomResourceDefinition& definition,
                         const std::string& path, FieldErrors& errors);

// Removes errors that do not matter for an update, and adds one for each change that is not
// allowed.
void validate_definition_update(const apiextensions::CustomResourceDefinition& next,
                                const apiextensions::CustomResourceDefinition& old,
                                FieldErrors& errors);

}  // namespace shoal
