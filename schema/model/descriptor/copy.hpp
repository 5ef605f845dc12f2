#pragma once
// Copies fields between two values whose type is known only at run time, for example a status or a
// spec. Pure. Both pointers must refer to different values of the given Struct.

#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

// Copies this field from `owner_from` to `owner_to`.
void copy_field(const Field& field, const void* owner_from, void* owner_to);

}  // namespace shoal::schema
