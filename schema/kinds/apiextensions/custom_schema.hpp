#pragma once
// Converts the schema in a CustomResourceDefinition for the library in schema/custom. Pure.

#include <memory>

#include "schema/base/json/value.hpp"
#include "schema/custom/schema.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"

namespace shoal {

// The schema as it appears in the definition's JSON.
json::Value schema_tree(const apiextensions::JSONSchemaProps& schema);

// Compiles the schema of a version. A version without a schema accepts any object.
std::shared_ptr<const custom::Schema> compile_schema(
    const apiextensions::CustomResourceDefinitionVersion& version);

}  // namespace shoal
