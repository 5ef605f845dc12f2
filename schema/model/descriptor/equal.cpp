#include "schema/model/descriptor/equal.hpp"

#include "schema/model/descriptor/each_type.hpp"

namespace shoal::schema {
namespace {

bool is_zero_element(const Field& field, const void* value) {
  const auto is_zero_scalar = [&]<class T>(std::type_identity<T>) {
    return *static_cast<const T*>(value) == T();
  };
  return visit_type(field.type, is_zero_scalar, [&] { return is_zero(*field.structure, value); });
}

}  // namespace

bool equal_element(const Field& field, const void* a, const void* b) {
  const auto equal_scalars = [&]<class T>(std::type_identity<T>) {
    return *static_cast<const T*>(a) == *static_cast<const T*>(b);
  };
  return visit_type(field.type, equal_scalars, [&] { return equal(*field.structure, a, b); });
}

bool equal_field(const Field& field, const void* owner_a, const void* owner_b) {
  const void* a = member(field, owner_a);
  const void* b = member(field, owner_b);
  if (field.shape == Shape::single) return equal_element(field, a, b);
  size_t count = field.access->size(a);
  if (count != field.access->size(b)) return false;
  for (size_t i = 0; i < count; ++i) {
    if (field.shape == Shape::map && field.access->key(a, i) != field.access->key(b, i))
      return false;
    if (!equal_element(field, field.access->at(a, i), field.access->at(b, i))) return false;
  }
  return true;
}

bool equal(const Struct& type, const void* a, const void* b) {
  if (a == b) return true;
  for (const Field& field : type.fields)
    if (!equal_field(field, a, b)) return false;
  return true;
}

bool is_zero_field(const Field& field, const void* owner) {
  const void* value = member(field, owner);
  if (field.shape == Shape::single) return is_zero_element(field, value);
  return field.access->size(value) == 0;
}

bool is_zero(const Struct& type, const void* value) {
  for (const Field& field : type.fields)
    if (!is_zero_field(field, value)) return false;
  return true;
}

}  // namespace shoal::schema
