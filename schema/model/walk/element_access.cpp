#include "schema/model/walk/element_access.hpp"

#include "schema/model/descriptor/each_type.hpp"

namespace shoal::schema {

bool is_zero_element(const Field& field, const void* element) {
  return visit_type(
      field.type,
      [&]<class T>(std::type_identity<T>) {
        if constexpr (requires(const T& value) { value.is_zero(); }) {
          return element_as<T>(element).is_zero();
        } else {
          return element_as<T>(element) == T();
        }
      },
      [&] { return is_zero(*field.structure, element); });
}

void clear_member(const Field& field, void* held) {
  if (field.shape != Shape::single) return field.access->clear(held);
  visit_type(
      field.type, [&]<class T>(std::type_identity<T>) { element_as<T>(held) = T(); },
      [&] {
        for (const Field& inner : field.structure->fields) clear_member(inner, member(inner, held));
      });
}

}  // namespace shoal::schema
