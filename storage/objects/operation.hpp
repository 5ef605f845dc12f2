#pragma once
// Creates the operations of a plan. An update contains the version that it is based on, and is
// refused if the object has changed since. A removal contains only the uid, so it never affects a
// later object with the same name. Pure.

#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::meta {
struct ObjectMeta;
}

namespace shoal::objects {

Operation create_of(const schema::Kind& kind, schema::Box object);
Operation update_of(const schema::Kind& kind, schema::Box object);
Operation update_status_of(const schema::Kind& kind, schema::Box object);
Operation remove_of(const schema::Kind& kind, const meta::ObjectMeta& metadata);
// Like remove_of, but refused if the object has changed since.
Operation remove_unchanged(const schema::Kind& kind, const meta::ObjectMeta& metadata);

template <class T>
Operation create_of(T value) {
  return create_of(View::kind_of<T>(), schema::Box::of(std::move(value)));
}
template <class T>
Operation update_of(T value) {
  return update_of(View::kind_of<T>(), schema::Box::of(std::move(value)));
}
template <class T>
Operation update_status_of(T value) {
  return update_status_of(View::kind_of<T>(), schema::Box::of(std::move(value)));
}
template <class T>
Operation remove_of(const T& value) {
  return remove_of(View::kind_of<T>(), value.metadata);
}

// Returns a unit with one operation.
Unit unit_of(Operation operation, std::string why);

}  // namespace shoal::objects
