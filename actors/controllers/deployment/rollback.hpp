#pragma once
// Automatic rollback, for Deployments with the annotation shoal.dev/auto-rollback: "true". When the
// progress deadline has passed, the Deployment gets the template of its last good revision back, as
// with `kubectl rollout undo`. A rollback is never rolled back itself. Pure.

#include "actors/controllers/deployment/rollout.hpp"

namespace shoal::controllers {

// On a ReplicaSet: how its last rollout ended. Complete, Failed, or Restored during a rollback.
inline constexpr std::string_view result_annotation = "shoal.dev/rollout-result";
// On a Deployment: the reason for its last rollback.
inline constexpr std::string_view last_rollback_annotation = "shoal.dev/last-rollback";

// Returns the message of the condition ProgressDeadlineExceeded. The condition has no other field
// that names its ReplicaSet.
std::string timeout_message(const Rollout& rollout);

// Marks the current ReplicaSet as a good revision if its rollout is complete.
void note_completion(Rollout& rollout, const apps::DeploymentStatus& status);

// Returns why the current revision has failed, or nothing if no rollback is due.
std::optional<std::string> rollback_cause(const objects::View& view, const Rollout& rollout);
// Returns false if there is no revision to return to.
bool plan_rollback(Rollout& rollout, const std::string& cause, objects::Plan& plan);
// Whether admission refused the rollback of the last plan. Reports it if so.
bool report_refused_rollback(const LastPlan& last, objects::Plan& plan);

}  // namespace shoal::controllers
