#pragma once
// Derives the rules for apply from the descriptors of built-in kinds (struct_rules.cpp) and from
// the schemas of custom resources (schema_rules.cpp). Pure.

#include "schema/apply/rule.hpp"
#include "schema/custom/schema.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::apply {

Rule rule_of(const schema::Struct& type);

// Return the form of a whole field, and the form of one of its elements.
Form form_of(const schema::Field& field);
Form form_of_element(const schema::Field& field);

// Returns the rule for a whole custom resource. The schema must outlive the rule.
Rule rule_of(const custom::Schema& schema);

}  // namespace shoal::apply
