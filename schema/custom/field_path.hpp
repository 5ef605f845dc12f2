#pragma once
// Finds the part of a schema that a simple JSON path such as .spec.color or .spec['a.b'] leads to.
// Pure.

#include <string>
#include <string_view>

#include "schema/custom/schema.hpp"

namespace shoal::custom {

struct FieldPath {
  const Node* node = nullptr;  // nullptr after an error
  std::string text;            // in the notation of causes: spec.color; empty for an empty path
  std::string error;           // why the path is invalid, in the words of Kubernetes
};

FieldPath find_field(const Node& root, std::string_view path, bool allow_brackets = true);

}  // namespace shoal::custom
