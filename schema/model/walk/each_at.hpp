#pragma once
// Visits all values that a path leads to: ".spec.containers.name" leads to the name of each
// container. A step into a list goes into all of its elements, a step into a map takes the value of
// that key. Unlike access_path.hpp it makes no JSON, so that it can run for each object that is
// written or printed. Pure.

#include <functional>
#include <string>
#include <string_view>

#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

// The target of a path: a whole member of a struct, or the value of a key if `element` is set.
struct PathTarget {
  const Field* field;
  const void* held;     // the member
  const void* element;  // nullptr: the member as a whole
};

// Calls `visit` for each value. Does nothing if a step names something that does not exist.
void each_at(const Struct& type, const void* value, std::string_view path,
             const std::function<void(const PathTarget&)>& visit);

// Returns the text at a path; empty if it is unset or is not text.
std::string_view plain_text_at(const Struct& type, const void* value, std::string_view path);

}  // namespace shoal::schema
