#pragma once
// The finalizer of a CustomResourceDefinition, and the conversion of its schemas for schema/custom.
// Pure.

#include <memory>
#include <string_view>

#include "schema/base/json/value.hpp"
#include "schema/custom/schema.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"

namespace shoal {

// Keeps a definition until all objects of its kind have been deleted.
inline constexpr std::string_view definition_finalizer =
    "customresourcecleanup.apiextensions.k8s.io";

// The schema as it appears in the definition's JSON.
json::Value schema_tree(const apiextensions::JSONSchemaProps& schema);

// Compiles the schema of a version. A version without a schema accepts any object.
std::shared_ptr<const custom::Schema> compile_schema(
    const apiextensions::CustomResourceDefinitionVersion& version);

}  // namespace shoal
