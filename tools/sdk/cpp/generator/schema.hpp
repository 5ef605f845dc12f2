#pragma once
// The schema of a controller, independent of Cap'n Proto (docs/reference/controller-schema.md), and
// the functions that read it, check it and generate code from it. Pure.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "schema/base/status.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::sdk::generator {

struct Field {
  std::string name;  // in JSON
  std::string member;
  std::string doc;
  schema::Type type = schema::Type::text;
  schema::Shape shape = schema::Shape::single;  // never `optional`
  // For Type::structure: the position in Schema::structs. Unset: `built_in`, or a condition.
  std::optional<size_t> structure;
  std::string built_in;  // a struct of the core API, such as PodSpec
  json::Array rules;     // as in x-kubernetes-validations
  json::Value initial;   // null: it has no default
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
  std::string group, version, plural, kind;
  std::vector<std::string> short_names, categories;
  bool namespaced = true, foreign = false;
  json::Members scale;  // the paths, as in a CustomResourceDefinition
};

struct Struct {
  std::string name;    // in C++: Website_Spec for a nested struct
  std::string alias;   // Spec
  std::string parent;  // Website; empty at the top level
  std::string doc;
  std::vector<Field> fields;
  std::optional<Resource> resource;
  json::Array rules;

  bool is_version_of(const Resource& other) const {
    return resource && resource->group == other.group && resource->kind == other.kind;
  }
};

struct Schema {
  std::vector<Struct> structs;  // each comes after those that it contains
};

// Reads the schema of a controller from the output of `capnp compile -o-`.
// Code::invalid: a CustomResourceDefinition cannot express the schema. The message names the field.
Result<Schema> read_schema(std::string_view request);

// The following checks refuse schemas whose CustomResourceDefinition the API would refuse, or whose
// annotations would have no effect. `where` is the name of the field or struct in the schema. Pure.

Status refusal(const std::string& where, const std::string& why);

// `schema` must already have the struct of the field.
Status check_field(const Field& field, const Schema& schema, const std::string& where);
Status check_struct(const Struct& type, const Schema& schema, const std::string& where);

// The following functions generate the CustomResourceDefinition and the C++ header of a
// controller's schema. Pure.

// `type` must be a resource of `schema`. It is the storage version. sdk::complete_definition() adds
// the parts that depend on the program, and the schemas of built-in structs.
json::Value definition_of(const Struct& type, const Schema& schema);

// The header has an aggregate in the global namespace for each struct, with the descriptor that the
// JSON codec needs. A resource also has kind_row(), like a built-in kind, and resource_definition.
std::string header_of(const Schema& schema);

}  // namespace shoal::sdk::generator
