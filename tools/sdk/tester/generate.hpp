#pragma once
// Generates the objects that the author of a scenario has probably not thought of. Pure.

#include "schema/base/json/value.hpp"

namespace shoal::tester {

struct Variant {
  std::string path;   // of the field that differs from the original, such as spec.ports[0].name
  json::Value value;  // of that field; null: it is missing
  json::Value object;
};

// Returns copies of the object in which one field is missing, is empty, has its smallest value, or
// has another value of its enumeration. Outer fields come first. `schema` is the openAPIV3Schema.
// If it is null, only the fields that the object has are changed. The API may refuse a variant.
std::vector<Variant> variants_of(const json::Value& object, const json::Value& schema);

// Returns the object itself, and copies in which one field or struct, also of the status, has a
// value other than its default, with two elements in each list and map. The value is null if none
// was found that the field's schema accepts. Implemented in fill.cpp.
std::vector<Variant> filled_variants_of(const json::Value& object, const json::Value& schema);

// Returns pairs of objects that differ in one field: it has another value, only one of them has it,
// or it has one element more. Fields inside a struct or list that the object lacks are changed too,
// so both of a pair may differ from the object. Outer fields come first. Implemented in fill.cpp.
using VariantPair = std::pair<Variant, Variant>;
std::vector<VariantPair> changes_of(const json::Value& object, const json::Value& schema);

}  // namespace shoal::tester
