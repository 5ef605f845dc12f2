#pragma once
// The bodies of requests and responses in the audit log. Pure.

#include <optional>
#include <string_view>

#include "schema/base/json/value.hpp"

namespace shoal::api {

// Returns a body in JSON, YAML or Kubernetes protobuf as a tree; nothing if it is something else.
std::optional<json::Value> body_tree(std::string_view body, std::string_view content_type);

// Removes metadata.managedFields from an object, from the objects of a list and from those of a
// table.
void remove_managed_fields(json::Value& tree);

}  // namespace shoal::api
