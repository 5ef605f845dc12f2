#pragma once
// Helpers for making *reduced forms*: copies of objects with only the fields that workers need.
// Pure.

#include "actors/feed/rules/visible.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::feed {

template <class T>
objects::Typed<T> read_as(const objects::View& view, std::string_view key) {
  const auto parts = objects::split_key(key);
  return view.get<T>(parts.namespace_, parts.name);
}

// Returns an object that has only the name and the uid of `whole`.
template <class T>
T named_like(const T& whole) {
  T reduced;
  reduced.metadata.namespace_ = whole.metadata.namespace_;
  reduced.metadata.name = whole.metadata.name;
  reduced.metadata.uid = whole.metadata.uid;
  return reduced;
}

template <class T>
store::ObjectPtr encode_reduced(const store::Object& object, T reduced) {
  const auto box = schema::Box::of(std::move(reduced));
  return reduced_form(object, objects::encode(objects::View::kind_of<T>(), box).body);
}

}  // namespace shoal::feed
