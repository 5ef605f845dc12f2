#include "actors/controllers/deployment/rollback.hpp"

#include <algorithm>

#include "actors/controllers/deployment/rollout.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view rollback_why = "roll back to revision ";
constexpr size_t cause_chars_max = 1024;

bool rolls_back(const apps::Deployment& deployment) {
  const auto* value = deployment.metadata.annotations.get("shoal.dev/auto-rollback");
  return value && *value == "true";
}

std::string result_of(const RolloutSet& set) {
  const auto* value = set.next.metadata.annotations.get(result_annotation);
  return value ? *value : "";
}

// The condition outlasts a change of the template, so it may be about another ReplicaSet.
bool has_timed_out(const Rollout& rollout) {
  const apps::Deployment& deployment = *rollout.deployment;
  return deployment.status.observedGeneration >= deployment.metadata.generation &&
         std::ranges::any_of(deployment.status.conditions, [&](const auto& condition) {
           return condition.reason == "ProgressDeadlineExceeded" &&
                  condition.message == timeout_message(rollout);
         });
}

std::string why_not_ready(const core::Pod& pod) {
  const auto* scheduled = condition_of(pod, "PodScheduled");
  if (scheduled && scheduled->status == "False")
    return "cannot be scheduled: " + scheduled->message;
  for (const auto* list : {&pod.status.initContainerStatuses, &pod.status.containerStatuses}) {
    for (const auto& container : *list) {
      const auto& waiting = container.state.waiting;
      // This message quotes the command and the output of the hook, which may hold secrets.
      if (waiting && waiting->reason == "PostStartHookError") return "is in " + waiting->reason;
      if (waiting && !waiting->message.empty())
        return "is in " + waiting->reason + ": " + waiting->message;
    }
  }
  return "is not ready";
}

// A revision from before the annotation was set has no result. It is good if it still serves.
RolloutSet* last_good_set(Rollout& rollout) {
  const auto rank = [](const RolloutSet* set) {
    const bool proven = !result_of(*set).empty();
    return std::tuple(proven, proven ? 0 : set->available(), revision_of(set->next));
  };
  auto sets = rollout.old_sets();
  std::erase_if(sets, [](const RolloutSet* set) {
    return is_terminating(set->next.metadata) || result_of(*set) == "Failed" ||
           (result_of(*set).empty() && set->available() == 0);
  });
  return sets.empty() ? nullptr : std::ranges::max(sets, {}, rank);
}

}  // namespace

void note_completion(Rollout& rollout, const apps::DeploymentStatus& status) {
  if (!rolls_back(*rollout.deployment)) {
    // Results that are no longer kept up to date would mislead a later rollback.
    for (auto& set : rollout.sets) set.next.metadata.annotations.erase(result_annotation);
  } else if (rollout.current && rollout.wanted() > 0 && is_complete(*rollout.deployment, status)) {
    rollout.current_set()->next.metadata.annotations[result_annotation] = "Complete";
  }
}

std::optional<std::string> rollback_cause(const objects::View& view, const Rollout& rollout) {
  const auto& deployment = *rollout.deployment;
  const auto* current = rollout.current_set();
  if (!rolls_back(deployment) || deployment.spec.paused || is_terminating(deployment.metadata) ||
      !current || result_of(*current) == "Restored" || !has_timed_out(rollout))
    return std::nullopt;
  for (const auto& condition : current->next.status.conditions)
    if (condition.type == "ReplicaFailure") return condition.message;
  for (const auto& pod : view.owned_by<core::Pod>(current->next.metadata))
    if (is_active(*pod) && !is_ready(*pod))
      return "pod " + pod->metadata.name + " " + why_not_ready(*pod);
  if (current->available() >= rollout.wanted()) return std::nullopt;  // it has just recovered
  return "its pods are not available";
}

bool plan_rollback(Rollout& rollout, const std::string& cause, objects::Plan& plan) {
  const RolloutSet* good = last_good_set(rollout);
  if (!good) return false;
  apps::ReplicaSet failed = rollout.current_set()->next, restored = good->next;
  failed.metadata.annotations[result_annotation] = "Failed";
  restored.metadata.annotations[result_annotation] = "Restored";
  const std::string revision = std::to_string(revision_of(restored));
  const std::string message =
      "Rolled back to revision " + revision + " because revision " +
      std::to_string(revision_of(failed)) +
      " exceeded its progress deadline: " + cause.substr(0, cause_chars_max);
  apps::Deployment next = *rollout.deployment;
  next.spec.template_ = restored.spec.template_;
  next.spec.template_.metadata.labels.erase(template_hash_label);
  next.metadata.annotations[last_rollback_annotation] = message;
  auto unit =
      objects::unit_of(objects::update_of(std::move(next)), std::string(rollback_why) + revision);
  unit.operations.push_back(objects::update_of(std::move(failed)));
  unit.operations.push_back(objects::update_of(std::move(restored)));
  unit.reports.push_back({true, "RolledBack", message});
  plan.units.push_back(std::move(unit));
  return true;
}

bool report_refused_rollback(const LastPlan& last, objects::Plan& plan) {
  for (const auto& refused : last.reasons) {
    if (!refused.why.starts_with(rollback_why) || refused.status.code() == Code::conflict) continue;
    plan.reports.push_back(
        {true, "FailedRollback", "Cannot " + refused.why + ": " + refused.status.message()});
    return true;
  }
  return false;
}

}  // namespace shoal::controllers
