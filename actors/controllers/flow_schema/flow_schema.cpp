#include "actors/controllers/flow_schema/flow_schema.hpp"

#include <algorithm>

#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using flowcontrol::FlowSchema;
using flowcontrol::FlowSchemaCondition;
using flowcontrol::PriorityLevelConfiguration;

void enqueue_schemas(const ObjectChange& seen, const objects::View& view,
                     std::vector<ObjectName>& out) {
  for (const auto& one : view.list<FlowSchema>(""))
    if (one->spec.priorityLevelConfiguration.name == seen.metadata().name)
      out.push_back({&objects::View::kind_of<FlowSchema>(), "", one->metadata.name});
}

}  // namespace

std::vector<Watch> FlowSchemaController::watches() {
  return {watch<PriorityLevelConfiguration>(enqueue_schemas)};
}

FlowSchemaController::Observed FlowSchemaController::observe(const objects::View& view,
                                                             const ObjectName& object) {
  const auto found = view.get<FlowSchema>("", object.name);
  if (!found) return {};
  const std::string& level = found->spec.priorityLevelConfiguration.name;
  return {found, bool(view.get<PriorityLevelConfiguration>("", level))};
}

objects::Plan FlowSchemaController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan;
  if (!observed.schema) return plan;
  FlowSchema next = *observed.schema;
  auto& conditions = next.status.conditions;
  const auto known = std::ranges::find(conditions, "Dangling", &FlowSchemaCondition::type);
  FlowSchemaCondition& condition = known == conditions.end() ? conditions.emplace_back() : *known;
  const std::string status = observed.level_exists ? "False" : "True";
  if (std::exchange(condition.status, status) != status)
    condition.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(inputs.now));
  condition.type = "Dangling";
  condition.reason = observed.level_exists ? "Found" : "NotFound";
  condition.message = "This FlowSchema references the PriorityLevelConfiguration object named \"" +
                      next.spec.priorityLevelConfiguration.name + "\" " +
                      (observed.level_exists ? "and it exists" : "but there is no such object");
  if (next.status == observed.schema->status) return plan;
  plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(next)),
                                        "report whether the priority level exists"));
  return plan;
}

}  // namespace shoal::controllers
