#pragma once
// Builds field sets from many parts. FieldSet::insert() and unite() are for a few: called for each
// of many parts, they take quadratic time. Private to schema/apply.

#include "schema/apply/field_set.hpp"

namespace shoal::apply {

// Accepts nodes in any order. Of nodes with the same element, the first one counts.
FieldSet set_of(std::vector<FieldSet::Node> nodes);

FieldSet unite_all(std::vector<FieldSet> sets);

}  // namespace shoal::apply
