#include "actors/controllers/role_aggregation/role_aggregation.hpp"

#include <algorithm>

#include "schema/model/walk/select.hpp"

namespace shoal::controllers {
namespace {

void add_rules(const std::vector<rbac::PolicyRule>& from, std::vector<rbac::PolicyRule>& to) {
  for (const auto& rule : from)
    if (std::find(to.begin(), to.end(), rule) == to.end()) to.push_back(rule);
}

}  // namespace

void RoleAggregationController::reconcile(const rbac::ClusterRole& role, Context& context) {
  if (!role.aggregationRule || context.terminating()) return;
  auto next = role;
  next.rules.clear();
  for (const auto& asked : role.aggregationRule->clusterRoleSelectors) {
    const auto selector = schema::label_selector_of(asked);
    if (!selector.ok()) continue;  // validation refuses such selectors
    for (const auto* other : context.list<rbac::ClusterRole>(selector->to_string()))
      if (other->metadata.name != role.metadata.name) add_rules(other->rules, next.rules);
  }
  if (next.rules != role.rules)
    context.plan().transaction("combine the rules of other roles").update(next);
}

}  // namespace shoal::controllers
