#pragma once
// Refuses schemas whose CustomResourceDefinition the API would refuse, or whose annotations would
// have no effect. `where` is the name of the field or struct in the schema. Pure.

#include "schema/base/status.hpp"
#include "tools/sdk/cpp/generator/schema.hpp"

namespace shoal::sdk::generator {

Status refusal(const std::string& where, const std::string& why);

// `schema` must already have the struct of the field.
Status check_field(const Field& field, const Schema& schema, const std::string& where);
Status check_struct(const Struct& type, const std::string& where);

}  // namespace shoal::sdk::generator
