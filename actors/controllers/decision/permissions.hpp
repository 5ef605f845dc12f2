#pragma once
// Detects changes of a controller's permissions without reading its roles each time. Pure.

#include <algorithm>
#include <string_view>

#include "storage/objects/view.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::decision {

// permissions_of() depends only on these.
inline constexpr std::string_view permission_resources[] = {
    "/serviceaccounts/", "rbac.authorization.k8s.io/roles/",
    "rbac.authorization.k8s.io/rolebindings/", "rbac.authorization.k8s.io/clusterroles/",
    "rbac.authorization.k8s.io/clusterrolebindings/"};

inline Revision last_change_of_permissions(const objects::View& view) {
  Revision changed;
  for (const auto resource : permission_resources)
    changed =
        std::max(changed, view.snapshot().last_change(store::ResourceFilter::bit_of(resource)));
  return changed;
}

}  // namespace shoal::decision
