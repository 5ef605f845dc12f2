#pragma once
// RoleAggregationController writes the rules of each ClusterRole with an aggregationRule: those of
// all ClusterRoles that its selectors match. Pure.

#include "actors/controllers/sdk/context.hpp"
#include "schema/kinds/rbac/rbac.hpp"

namespace shoal::controllers {

struct RoleAggregationController {
  static constexpr std::string_view name = "clusterrole-aggregation";
  using Context = sdk::Context<rbac::ClusterRole, sdk::Writes<rbac::ClusterRole>>;
  static void reconcile(const rbac::ClusterRole& role, Context& context);
};

}  // namespace shoal::controllers
