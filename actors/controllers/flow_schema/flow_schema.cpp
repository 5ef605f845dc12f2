#include "actors/controllers/flow_schema/flow_schema.hpp"

#include <algorithm>

namespace shoal::controllers {

void FlowSchemaController::reconcile(const flowcontrol::FlowSchema& flow, Context& context) {
  const std::string& level = flow.spec.priorityLevelConfiguration.name;
  const bool exists = context.get<flowcontrol::PriorityLevelConfiguration>(level);
  auto next = flow;
  auto& conditions = next.status.conditions;
  const auto known =
      std::ranges::find(conditions, "Dangling", &flowcontrol::FlowSchemaCondition::type);
  auto& condition = known == conditions.end() ? conditions.emplace_back() : *known;
  const std::string status = exists ? "False" : "True";
  if (condition.status != status) {
    condition.status = status;
    condition.lastTransitionTime = context.timestamp();
  }
  condition.type = "Dangling";
  condition.reason = exists ? "Found" : "NotFound";
  condition.message = "This FlowSchema references the PriorityLevelConfiguration object named \"" +
                      level + "\" " + (exists ? "and it exists" : "but there is no such object");
  if (next.status != flow.status)
    context.plan().transaction("report whether the priority level exists").update_status(next);
}

}  // namespace shoal::controllers
