#include "schema/model/descriptor/copy.hpp"

#include "schema/model/descriptor/each_type.hpp"
#include "schema/model/descriptor/equal.hpp"

namespace shoal::schema {
namespace {

void copy_element(const Field& field, const void* from, void* to) {
  const auto copy_scalar = [&]<class T>(std::type_identity<T>) {
    *static_cast<T*>(to) = *static_cast<const T*>(from);
  };
  const auto copy_structure = [&] {
    for (const Field& inner : field.structure->fields) copy_field(inner, from, to);
  };
  visit_type(field.type, copy_scalar, copy_structure);
}

}  // namespace

void copy_field(const Field& field, const void* owner_from, void* owner_to) {
  const void* from = member(field, owner_from);
  void* to = member(field, owner_to);
  if (field.shape == Shape::single) return copy_element(field, from, to);
  const Access& access = *field.access;
  access.clear(to);
  for (size_t i = 0; i < access.size(from); ++i) {
    std::string_view key = access.key ? access.key(from, i) : std::string_view();
    copy_element(field, access.at(from, i), access.append(to, key));
  }
}

}  // namespace shoal::schema
