#pragma once
// The object of an *applied* operation results from a server-side apply, so it has its managed
// fields already, and admit() records no manager for it. The mark is on the operation and not on
// the object, because any writer can forge managed fields. Pure.

#include "storage/objects/plan.hpp"

namespace shoal::controllers {

// The mark is kept in Operation::node, which only a bind uses. No node can have this name.
inline constexpr std::string_view applied_mark = "(applied)";

inline void mark_applied(objects::Operation& operation) {
  operation.node = applied_mark;
}

inline bool is_applied(const objects::Operation& operation) {
  return operation.node == applied_mark;
}

}  // namespace shoal::controllers
