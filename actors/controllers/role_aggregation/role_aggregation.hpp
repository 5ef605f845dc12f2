#pragma once
// RoleAggregationController writes the rules of each ClusterRole with an aggregationRule: those of
// all ClusterRoles that its selectors match. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/rbac/rbac.hpp"

namespace shoal::controllers {

struct RoleAggregationController {
  static constexpr std::string_view name = "clusterrole-aggregation";
  using Primary = rbac::ClusterRole;
  struct Observed {
    objects::Typed<rbac::ClusterRole> role;
    std::vector<rbac::PolicyRule> rules;  // of the matching roles, without repetitions
  };

  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
