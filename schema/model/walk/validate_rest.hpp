#pragma once
// Validates an update that leaves a large part of the object as it is. Pure.

#include "schema/model/walk/validate.hpp"

namespace shoal::schema {

// Like validate(), but does not look into the field `unchanged` of `type`. The rules of `type`
// itself still see the whole value.
std::vector<Cause> validate_rest(const Struct& type, const void* value, const void* old,
                                 std::span<const Rules> rules, const Field* unchanged);

}  // namespace shoal::schema
