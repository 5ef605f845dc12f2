#pragma once
// Detects changes of a controller's permissions without reading its roles each time. Pure.

#include <algorithm>
#include <string_view>

#include "actors/controllers/decision/scope.hpp"
#include "storage/objects/plan.hpp"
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

// Whether the account had a permission in `older` that it lacks in `newer`, and that a decision
// about this primary object needs. `writes` is Decided::plan.
bool is_revoked(const Scope& scope, const objects::View& older, const objects::View& newer,
                const std::string& namespace_, const std::string& name,
                const objects::Plan& writes);

}  // namespace shoal::decision
