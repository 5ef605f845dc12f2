#include "actors/controllers/role_aggregation/role_aggregation.hpp"

#include <algorithm>

#include "schema/model/walk/select.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

void enqueue_aggregated(const ObjectChange&, const objects::View& view,
                        std::vector<ObjectName>& out) {
  for (const auto& role : view.list<rbac::ClusterRole>(""))
    if (role->aggregationRule)
      out.push_back({&objects::View::kind_of<rbac::ClusterRole>(), "", role->metadata.name});
}

void add_rules(const std::vector<rbac::PolicyRule>& from, std::vector<rbac::PolicyRule>& to) {
  for (const auto& rule : from)
    if (std::find(to.begin(), to.end(), rule) == to.end()) to.push_back(rule);
}

}  // namespace

std::vector<Watch> RoleAggregationController::watches() {
  return {watch<rbac::ClusterRole>(enqueue_aggregated)};
}

RoleAggregationController::Observed RoleAggregationController::observe(const objects::View& view,
                                                                       const ObjectName& object) {
  Observed observed{view.get<rbac::ClusterRole>("", object.name), {}};
  if (!observed.role || !observed.role->aggregationRule) return observed;
  const auto roles = view.list<rbac::ClusterRole>("");
  for (const auto& asked : observed.role->aggregationRule->clusterRoleSelectors) {
    const auto selector = schema::label_selector_of(asked);
    if (!selector.ok()) continue;  // validation refuses such selectors
    for (const auto& role : roles)
      if (role->metadata.name != object.name && selector->matches(role->metadata.labels))
        add_rules(role->rules, observed.rules);
  }
  return observed;
}

objects::Plan RoleAggregationController::reconcile(const Observed& observed, const Inputs&) {
  objects::Plan plan;
  const auto& role = observed.role;
  if (!role || !role->aggregationRule || !role->metadata.deletionTimestamp.is_zero()) return plan;
  if (role->rules == observed.rules) return plan;
  auto next = *role;
  next.rules = observed.rules;
  plan.units.push_back(
      objects::unit_of(objects::update_of(std::move(next)), "combine the rules of other roles"));
  return plan;
}

}  // namespace shoal::controllers
