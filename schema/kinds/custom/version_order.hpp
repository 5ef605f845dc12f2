#pragma once
// The order of API versions in Kubernetes: v2, v1, v2beta1, v1beta2, v1alpha1, and then all others
// in alphabetical order. Pure.

#include <string_view>

namespace shoal::custom {

// Whether clients prefer version `a` to version `b`.
bool is_preferred(std::string_view a, std::string_view b);

}  // namespace shoal::custom
