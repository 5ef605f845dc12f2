#pragma once
// Builds field sets from many parts. Calling FieldSet::insert() or unite() for each part would take
// quadratic time. Private to schema/apply.

#include "schema/apply/field_set.hpp"

namespace shoal::apply {

// Accepts nodes in any order. If several nodes have the same element, the first one is used.
FieldSet set_of(std::vector<FieldSet::Node> nodes);

FieldSet unite_all(std::vector<FieldSet> sets);

}  // namespace shoal::apply
