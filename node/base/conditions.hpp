#pragma once
// Reads the conditions in the status of an object of any kind. Pure.

#include <algorithm>
#include <string_view>

namespace shoal::node {

bool has_true_condition(const auto& status, std::string_view type) {
  return std::ranges::any_of(status.conditions, [&](const auto& condition) {
    return condition.type == type && condition.status == "True";
  });
}

}  // namespace shoal::node
