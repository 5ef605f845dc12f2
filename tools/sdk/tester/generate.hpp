#pragma once
// Generates the objects that the author of a scenario has probably not thought of. Pure.

#include "actors/controllers/testing/properties.hpp"
#include "schema/base/json/value.hpp"
#include "schema/custom/schema.hpp"

namespace shoal::tester {

// An object that differs from an original in one field.
struct Variant {
  std::string path;    // of that field, such as spec.ports[0].name
  json::Value value;   // of that field; null if the field is missing
  json::Value object;  // the whole object
};

struct VariantPair {
  Variant from;
  Variant to;  // has the same path
};

// In all functions, `schema` is an openAPIV3Schema or a part of one. It is null for a built-in
// kind; then only the fields that the object has are changed. Outer fields come first.

// Returns copies of the object in which one field is missing, is empty, has its smallest value, or
// has another boolean or another value of its enumeration. The API may refuse a variant.
std::vector<Variant> variants_of(const json::Value& object, const json::Value& schema);

// Returns the object itself, and copies in which one field or struct, also of the status, has a
// value other than its default, with two elements in each list and map. The value is null if none
// was found that the field's schema accepts. Implemented in fill.cpp.
std::vector<Variant> filled_variants_of(const json::Value& object, const json::Value& schema);

// Where a field is. A built-in struct such as a PodSpec is usually copied as a whole, so a few of
// its fields stand for all.
enum class Within : uint8_t { own_struct, built_in_struct };

// Returns a value of the schema in which all fields are set; null if none was found. Implemented in
// fill.cpp.
json::Value filled_value(const json::Value& schema, Within within);

// Returns pairs of objects that differ in one field: it has another value, only one of them has it,
// or it has one element more. Fields inside a struct or list that the object lacks are changed too,
// so both of a pair may differ from the object. Implemented in change_finder.cpp.
std::vector<VariantPair> changes_of(const json::Value& object, const json::Value& schema);

// Returns where the value of this schema is, given where its parent is.
Within inside_of(const json::Value& schema, Within parent);
// Returns the schema of a field of a struct, or of an entry of a map.
const json::Value& schema_of_member(const json::Value& schema, std::string_view key);
// Adds a null member for each field of the schema that the value lacks.
json::Value with_all_fields(json::Value value, const json::Value& schema);
// Returns the errors that the API would find in the object. It does not apply defaults.
std::vector<Cause> violations(const json::Value& object, const custom::Schema& schema);
// Returns pointers to the texts, numbers and booleans of the object that a user may change.
controllers::testing::Scalars changeable_scalars(json::Value& object);

}  // namespace shoal::tester
