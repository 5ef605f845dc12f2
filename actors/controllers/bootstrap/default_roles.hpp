#pragma once
// Adds missing default permissions and subjects to existing roles and bindings, so that an upgraded
// cluster gets new permissions. Permissions that an administrator has added stay. Pure.

#include <optional>

#include "storage/objects/plan.hpp"

namespace shoal::controllers {

// Returns nothing if nothing is missing, if the kind is not one of RBAC, or if the annotation
// rbac.authorization.kubernetes.io/autoupdate of the existing object is "false". A binding to
// another role is removed; the next plan then creates the default one.
std::optional<objects::Operation> reconcile_role(const schema::Kind& kind,
                                                 const schema::Box& wanted,
                                                 const schema::Box& existing);

}  // namespace shoal::controllers
