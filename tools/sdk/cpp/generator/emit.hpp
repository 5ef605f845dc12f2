#pragma once
// Generates the CustomResourceDefinition and the C++ header of a controller's schema. Pure.

#include "tools/sdk/cpp/generator/schema.hpp"

namespace shoal::sdk::generator {

// `type` must be a resource of `schema`.
json::Value definition_of(const Struct& type, const Schema& schema);

// The header has an aggregate in the global namespace for each struct, with the descriptor that the
// JSON codec needs. A resource also has kind_row(), like a built-in kind, and resource_definition.
std::string header_of(const Schema& schema);

}  // namespace shoal::sdk::generator
