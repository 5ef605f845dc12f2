#pragma once
// Validates the schemas in CustomResourceDefinitions, with Kubernetes' messages. Pure.

#include <string>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/status.hpp"

namespace shoal::custom {

// Validates an openAPIV3Schema: it must be structural, its defaults must match it, and it may use
// only the keywords that Kubernetes supports. `path` is the place of the schema in the definition,
// and `has_status` says whether the version has the subresource status.
std::vector<Cause> validate_schema(const json::Value& schema, const std::string& path,
                                   bool has_status);

// Validates the paths of selectable fields: each must lead to a text, an integer or a boolean.
// `path` is the place of the list in the definition.
std::vector<Cause> validate_selectable_fields(const std::vector<std::string>& json_paths,
                                              const json::Value& schema, const std::string& path);

// Appends warnings about a valid schema, for example about formats that are not checked. Each
// warning occurs once.
void warn(const json::Value& schema, std::vector<std::string>& warnings);

}  // namespace shoal::custom
