#pragma once
// The rules for apply that the descriptors of built-in kinds contain. Pure.

#include "schema/apply/rule.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::apply {

Rule rule_of(const schema::Struct& type);

// Return the form of a whole field, and the form of one of its elements.
Form form_of(const schema::Field& field);
Form form_of_element(const schema::Field& field);

}  // namespace shoal::apply
