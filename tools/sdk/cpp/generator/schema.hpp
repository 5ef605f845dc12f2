#pragma once
// The schema of a controller, independent of Cap'n Proto (docs/reference/controller-schema.md).
// Plain values.

#include <optional>
#include <string>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::sdk::generator {

struct Field {
  std::string name;  // in JSON
  std::string member;
  std::string doc;
  schema::Type type = schema::Type::text;
  schema::Shape shape = schema::Shape::single;  // never `optional`
  // For Type::structure: the position in Schema::structs. Unset: Kubernetes' condition.
  std::optional<size_t> structure;
  json::Value initial;  // null: it has no default
  bool required = false, immutable = false;
  std::optional<int64_t> min, max;
  std::vector<std::string> enumeration, list_keys;
  std::string pattern, column;

  bool is_number() const {
    return type == schema::Type::int32 || type == schema::Type::int64 ||
           type == schema::Type::float64;
  }
  bool is_single_struct() const {
    return type == schema::Type::structure && shape == schema::Shape::single;
  }
};

struct Resource {
  std::string group, version, plural;
  std::vector<std::string> short_names, categories;
  bool namespaced = true, foreign = false;
};

struct Struct {
  std::string name;    // in C++: Website_Spec for a nested struct
  std::string alias;   // Spec
  std::string parent;  // Website; empty at the top level
  std::string doc;
  std::vector<Field> fields;
  std::optional<Resource> resource;
};

struct Schema {
  std::vector<Struct> structs;  // each comes after those that it contains
};

}  // namespace shoal::sdk::generator
