#pragma once
// Looks up a condition in the status of an object of any kind. If several conditions have the same
// type, the first counts. Results point into the status. Pure.

#include <string_view>

namespace shoal {

// Returns null if there is no condition of this type.
template <class ObjectStatus>
auto find_condition(const ObjectStatus& status, std::string_view type)
    -> decltype(status.conditions.data()) {
  for (const auto& condition : status.conditions)
    if (condition.type == type) return &condition;
  return nullptr;
}

// Returns "True", "False" or "Unknown", or an empty text if there is no condition of this type.
template <class ObjectStatus>
std::string_view condition_status(const ObjectStatus& status, std::string_view type) {
  const auto* condition = find_condition(status, type);
  return condition ? std::string_view(condition->status) : std::string_view();
}

}  // namespace shoal
