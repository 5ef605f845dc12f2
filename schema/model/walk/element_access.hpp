#pragma once
// Accesses the members of a value through its Struct. A *member* is the C++ member itself. An
// *element* is one value in it: the member itself, the content of an optional, a list item, or a
// map's value. Pure. The caller must keep the value alive.

#include "schema/model/descriptor/equal.hpp"

namespace shoal::schema {

// Returns the number of elements, which is always 1 for a single member.
inline size_t count(const Field& field, const void* held) {
  return field.shape == Shape::single ? 1 : field.access->size(held);
}
inline const void* element_at(const Field& field, const void* held, size_t i) {
  return field.shape == Shape::single ? held : field.access->at(held, i);
}
inline void* element_at(const Field& field, void* held, size_t i) {
  return field.shape == Shape::single ? held : field.access->at_mutable(held, i);
}
inline std::string_view key_at(const Field& field, const void* held, size_t i) {
  return field.shape == Shape::map ? field.access->key(held, i) : std::string_view();
}
// Adds an element and returns it: the member itself, a new item, or the new content of an optional.
inline void* add_element(const Field& field, void* held, std::string_view map_key = {}) {
  return field.shape == Shape::single ? held : field.access->append(held, map_key);
}

template <class T>
const T& element_as(const void* element) {
  return *static_cast<const T*>(element);
}
template <class T>
T& element_as(void* element) {
  return *static_cast<T*>(element);
}

// True for false, 0, "" and structs whose members are all zero.
bool is_zero_element(const Field& field, const void* element);
// True if nothing was set: an empty list or map, an optional without content, or a single zero
// value.
inline bool is_unset(const Field& field, const void* held) {
  if (field.shape == Shape::single) return is_zero_element(field, held);
  return field.access->size(held) == 0;
}

// Resets a member to its zero value.
void clear_member(const Field& field, void* held);

}  // namespace shoal::schema
