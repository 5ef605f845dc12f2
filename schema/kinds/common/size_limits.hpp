#pragma once
// Limits the number of parts that an object has. Kubernetes limits only its bytes, but validation,
// the scheduler, controllers and nodes compare parts with each other, so their work can grow with
// the square of these numbers. docs/reference/limits.md lists the limits. Pure, and linear in the
// size of the object.

#include <span>

#include "schema/base/status.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal {

inline constexpr size_t list_items_max = 10'000;     // in one list
inline constexpr size_t object_items_max = 100'000;  // in all lists and maps of an object
inline constexpr size_t object_text_max_bytes = 4u << 20;
// The length limit for keys of maps, names and paths. Messages and other objects repeat them.
inline constexpr size_t name_max_bytes = 4096;
inline constexpr size_t json_depth_max = 200;  // of custom resources and other free-form fields

// A lower limit for one field. It applies to the sum of the field's items in the whole object.
struct FieldLimit {
  std::string_view type, field;
  size_t items_max;
};
std::span<const FieldLimit> field_limits();

// Code::too_large names the limit that the value exceeds, and the field.
Status check_size(const schema::Struct& type, const void* value);

// Estimates the memory of a value, in bytes.
size_t footprint_of(const schema::Struct& type, const void* value);

}  // namespace shoal
