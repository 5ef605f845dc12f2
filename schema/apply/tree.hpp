#pragma once
// Operations of server-side apply on objects as JSON trees. The trees must not contain apiVersion
// and kind. Pure.

#include <string>
#include <vector>

#include "schema/apply/field_set.hpp"
#include "schema/apply/rule.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::apply {

// The element that identifies an item of a set or keyed list. Code::bad_request: the item has none
// of the key fields, or is not a scalar of a set.
Result<std::string> element_of(const Rule& list, const json::Value& item);

// Resolves Form::any for a value: the result is a record or a leaf.
Rule rule_for(const Rule& rule, const json::Value& value);

// Returns the fields that an applied configuration sets. Adds a message for each field that its
// type does not declare, and for each invalid or repeated item, such as ".spec.foo: field not
// declared in schema". Repeated items count as one field without parts, as in Kubernetes.
FieldSet fields_of(const json::Value& object, const Rule& rule, std::vector<std::string>& errors);
// Code::internal with these messages, in the form of Kubernetes.
Status undeclared(const std::vector<std::string>& errors);

// Merges an applied configuration into an object. Items of lists that are merged follow the order
// of the configuration; other items keep their place among them.
json::Value merge(const json::Value& live, const json::Value& config, const Rule& rule);

// Removes fields and items. An object or list that loses all its content becomes null.
json::Value without(const json::Value& object, const FieldSet& fields, const Rule& rule);

// Adds the declared fields that contain a member of the set. A manager that sets a field thereby
// owns the declared fields above it, but not the map entries or list items above it.
FieldSet with_parents(const FieldSet& fields, const Rule& rule);

}  // namespace shoal::apply
