#pragma once
// Compares two versions of an object and returns the fields that differ, as server-side apply
// counts them. Works on typed values and on JSON trees, with the same result. Pure.

#include "schema/apply/field_set.hpp"
#include "schema/apply/rule.hpp"
#include "schema/base/json/value.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::apply {

// No path is in more than one set.
struct Changes {
  FieldSet added;
  FieldSet modified;
  FieldSet removed;
  bool empty() const { return added.empty() && modified.empty() && removed.empty(); }
};

Changes compare(const schema::Struct& type, const void* before, const void* after);
Changes compare(const Rule& rule, const json::Value& before, const json::Value& after);

}  // namespace shoal::apply
