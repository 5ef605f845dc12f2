#pragma once
// Compares values whose type is known only at run time. The generated operator== calls this, so no
// code is generated for each type. Pure. Both pointers must refer to values of the given Struct.

#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

// Compares all members. Quantities are compared by amount, JSON values by their text.
bool equal(const Struct& type, const void* a, const void* b);
// Compares one field of two values of the struct that contains it.
bool equal_field(const Field& field, const void* owner_a, const void* owner_b);
// Compares one element of a field, not the whole list or map.
bool equal_element(const Field& field, const void* a, const void* b);

// True if the value is zero: empty, unset, 0, false, or a struct whose members are all zero.
bool is_zero(const Struct& type, const void* value);
bool is_zero_field(const Field& field, const void* owner);

inline const void* member(const Field& field, const void* owner) {
  return static_cast<const char*>(owner) + field.offset;
}
inline void* member(const Field& field, void* owner) {
  return static_cast<char*>(owner) + field.offset;
}

}  // namespace shoal::schema
