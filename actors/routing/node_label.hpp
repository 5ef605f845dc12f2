#pragma once
// A node that serves Ingresses gives itself this label.

#include <string_view>

namespace shoal::routing {

inline constexpr std::string_view ingress_node_label = "shoal.dev/ingress";

}  // namespace shoal::routing
