#include "actors/controllers/framework/pod_removal.hpp"

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

// An earlier cause, such as an eviction, is kept.
void add_disruption(core::Pod& pod, Disruption disruption, WallTime now) {
  const auto* earlier = condition_of(pod, "DisruptionTarget");
  if (is_finished(pod) || disruption.reason.empty() || (earlier && earlier->status == "True"))
    return;
  auto& conditions = pod.status.conditions;
  std::erase_if(conditions, [](const auto& one) { return one.type == "DisruptionTarget"; });
  auto& condition = conditions.emplace_back();
  condition.type = "DisruptionTarget";
  condition.status = "True";
  condition.reason = disruption.reason;
  condition.message = disruption.message;
  condition.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(now));
}

objects::Operation remove_with_status(core::Pod pod) {
  auto operation = objects::remove_unchanged(objects::View::kind_of<core::Pod>(), pod.metadata);
  operation.object = schema::Box::of(std::move(pod));
  return operation;
}

}  // namespace

objects::Report eviction_report(const core::Pod& pod, std::string reason, std::string_view cause) {
  return {false, std::move(reason),
          "Marking for deletion Pod " + pod.metadata.namespace_ + "/" + pod.metadata.name + ": " +
              std::string(cause),
          about_target};
}

objects::Operation remove_disrupted(core::Pod pod, Disruption disruption, WallTime now) {
  add_disruption(pod, disruption, now);
  return remove_with_status(std::move(pod));
}

objects::Operation remove_abandoned(core::Pod pod, Disruption disruption, WallTime now) {
  add_disruption(pod, disruption, now);
  if (!is_finished(pod)) pod.status.phase = "Failed";
  auto operation = remove_with_status(std::move(pod));
  operation.grace_s = 0;
  return operation;
}

bool awaits_only_finalizers(const core::Pod& pod) {
  return pod.metadata.deletionGracePeriodSeconds == 0 && is_finished(pod);
}

}  // namespace shoal::controllers
