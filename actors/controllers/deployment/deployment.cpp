#include "actors/controllers/deployment/deployment.hpp"

#include <algorithm>

#include "actors/controllers/deployment/rollback.hpp"
#include "actors/controllers/deployment/rollout.hpp"
#include "actors/controllers/framework/counts.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/stable_pods.hpp"
#include "actors/controllers/replicated/writer.hpp"
#include "schema/base/invariant.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/outline.hpp"

namespace shoal::controllers {
namespace {

using ObservedDeployment = DeploymentController::Observed;
using objects::Plan;

constexpr Duration retry_rollback = std::chrono::seconds(30);

std::string exclusive_claim_of(const objects::View& view, const apps::Deployment& deployment) {
  if (deployment.spec.strategy.type == "Recreate") return "";
  return replicated::exclusive_claim(view, deployment.metadata.namespace_,
                                     deployment.spec.template_.spec);
}

void explain_recreation(const std::string& claim, Rollout& rollout) {
  for (auto* set : rollout.old_sets())
    if (set->replicas() > 0)
      set->reports.push_back(
          {false, "ExclusiveVolume",
           "The old pods stop before the new ones start, because both write the replicated claim " +
               claim + ". If they may share it, annotate the claim with " +
               replicated::shared_annotation + "=true."});
}

Rollout rollout_of(const ObservedDeployment& observed) {
  Rollout rollout;
  rollout.deployment = observed.copies.resolved.get();
  rollout.must_recreate = !observed.exclusive_claim.empty();
  for (const auto& set : observed.owned) rollout.sets.push_back({set, *set, {}, false});
  std::stable_sort(rollout.sets.begin(), rollout.sets.end(),
                   [](const RolloutSet& a, const RolloutSet& b) {
                     return a.next.metadata.creationTimestamp < b.next.metadata.creationTimestamp;
                   });
  find_current(rollout);
  return rollout;
}

bool old_pods_run(const ObservedDeployment& observed, const Rollout& rollout) {
  const auto* current = rollout.current_set();
  return std::any_of(observed.with_pods.begin(), observed.with_pods.end(),
                     [&](const Uid& uid) { return !current || uid != current->next.metadata.uid; });
}

void observe_pods(const objects::View& view, Rollout& rollout, ObservedDeployment& observed) {
  const auto has_replicas = [](const RolloutSet* set) { return set->replicas() > 0; };
  if (!rollout.rolling() || std::ranges::none_of(rollout.old_sets(), has_replicas)) return;
  for (const auto* set : rollout.active_sets()) {
    const auto& owner = set->next.metadata;
    observed.pods[owner.uid] = objects::owned_pod_outlines(view, owner, [](auto&) { return true; });
  }
}

// The status of a ReplicaSet may be behind its pods and its spec, so all three are limits.
void count_stable(const ObservedDeployment& observed, const Inputs& inputs, Rollout& rollout,
                  Plan& plan) {
  if (observed.pods.empty()) return StablePods::stop(inputs);
  StablePods stable(inputs, plan);
  for (auto& set : rollout.sets) {
    const auto pods = observed.pods.find(set.next.metadata.uid);
    if (pods == observed.pods.end()) continue;
    for (const auto& pod : pods->second) {
      const bool is_stable = stable.contain(*pod);
      const bool restarting = !is_stable && restarts_of(*pod) > 0;
      set.stable += is_stable;
      set.restarting += restarting;
      set.healthy += is_active(*pod) && is_ready(*pod) && !restarting;
    }
    set.healthy = std::min(set.healthy, set.available());
    set.stable = std::min({set.stable, set.available(), set.replicas()});
  }
}

// Returns false if this reconcile handled only a change of size.
bool step(const ObservedDeployment& observed, Rollout& rollout) {
  const auto& deployment = *observed.deployment;
  if (is_terminating(deployment.metadata)) return false;
  if (deployment.spec.paused || size_has_changed(rollout) || !observed.copies.missing.empty()) {
    sync_revision(rollout, false);
    scale_proportionally(rollout);
    if (deployment.spec.paused) clean_up(rollout);
    return false;
  }
  if (rollout.rolling()) {
    roll(rollout);
  } else {
    if (rollout.must_recreate) explain_recreation(observed.exclusive_claim, rollout);
    recreate(rollout, old_pods_run(observed, rollout));
  }
  return true;
}

void write_set(RolloutSet& set, Plan& plan) {
  const auto& kind = objects::View::kind_of<apps::ReplicaSet>();
  const auto name = set.next.metadata.name;
  objects::Unit unit;
  if (set.removed) {
    SHOAL_INVARIANT(set.replicas() == 0 && set.next.status.replicas == 0,
                    "only an empty ReplicaSet is cleaned up");
    unit = objects::unit_of(objects::remove_of(kind, set.next.metadata), "clean up " + name);
  } else if (!set.read) {
    unit = objects::unit_of(objects::create_of(std::move(set.next)), "create replica set " + name);
  } else if (!(set.next == *set.read)) {
    unit = objects::unit_of(
        objects::update_of(std::move(set.next)),
        set.reports.empty() ? "bring " + name + " up to date" : set.reports.front().message);
  } else {
    return;
  }
  unit.reports = std::move(set.reports);
  plan.units.push_back(std::move(unit));
}

// A plan may write an object only once. When a ReplicaSet was created, the status is written first,
// because the progress deadline starts with it. Otherwise the revision is written first, and the
// next reconcile writes the status.
void write_deployment(const ObservedDeployment& observed, std::optional<std::string> revision,
                      bool created, apps::DeploymentStatus status, Plan& plan) {
  const auto& deployment = *observed.deployment;
  apps::Deployment next = deployment;
  if (revision && !created) {
    next.metadata.annotations[revision_annotation] = *revision;
    plan.units.push_back(
        objects::unit_of(objects::update_of(std::move(next)), "is revision " + *revision));
  } else if (!(status == deployment.status)) {
    next.status = std::move(status);
    plan.units.push_back(
        objects::unit_of(objects::update_status_of(std::move(next)), "update the status"));
  }
}

// An empty selector would match every pod of the namespace.
bool selects_nothing(const apps::Deployment& deployment) {
  const auto& selector = deployment.spec.selector;
  return !selector || (selector->matchLabels.empty() && selector->matchExpressions.empty());
}

void count_collision(const ObservedDeployment& observed, Plan& plan) {
  auto status = observed.deployment->status;
  status.collisionCount = bounded_count(int64_t{status.collisionCount.value_or(0)} + 1);
  write_deployment(observed, std::nullopt, false, std::move(status), plan);
}

void push_deployments_selecting(const ObjectChange& seen, const objects::View& view,
                                std::vector<ObjectName>& out) {
  const auto& kind = objects::View::kind_of<apps::Deployment>();
  const auto& metadata = seen.metadata();
  view.each(kind, metadata.namespace_, [&](const objects::BoxPtr& box) {
    const auto& deployment = box->as<apps::Deployment>();
    if (selector_of(deployment.spec.selector).matches(metadata.labels))
      out.push_back({&kind, metadata.namespace_, deployment.metadata.name});
    return true;
  });
}

void enqueue_for_set(const ObjectChange& seen, const objects::View& view,
                     std::vector<ObjectName>& out) {
  const auto& kind = objects::View::kind_of<apps::Deployment>();
  for (const auto& box : {seen.before, seen.after}) {
    if (!box) continue;
    const auto* owner = controller_of(box->as<apps::ReplicaSet>().metadata);
    if (owner && owner->kind == kind.kind)
      out.push_back({&kind, seen.metadata().namespace_, owner->name});
  }
  if (seen.after && !controller_of(seen.metadata())) push_deployments_selecting(seen, view, out);
}

// The strategy Recreate waits until old pods have ended, and a rolling update until new ones are
// stable. The status of their ReplicaSets does not show this.
void enqueue_deployment_of_pod(const ObjectChange& seen, const objects::View& view,
                               std::vector<ObjectName>& out) {
  const auto* before = seen.before ? &seen.before->as<core::Pod>() : nullptr;
  const auto* after = seen.after ? &seen.after->as<core::Pod>() : nullptr;
  const bool ended = !after || is_finished(*after);
  const bool came_up =
      after && is_ready(*after) &&
      (!before || !is_ready(*before) || restarts_of(*before) != restarts_of(*after));
  if (!ended && !came_up) return;
  const auto* owner = controller_of(seen.metadata());
  if (!owner) return;
  const auto& namespace_ = seen.metadata().namespace_;
  auto set = view.get<apps::ReplicaSet>(namespace_, owner->name);
  const auto* above = set ? controller_of(set->metadata) : nullptr;
  if (!above) return;
  auto deployment = view.get<apps::Deployment>(namespace_, above->name);
  if (!deployment) return;
  const auto& status = deployment->status;
  const bool recreates = deployment->spec.strategy.type == "Recreate" ||
                         !exclusive_claim_of(view, *deployment).empty();
  if (recreates ? ended : came_up && status.updatedReplicas != status.replicas)
    out.push_back({&objects::View::kind_of<apps::Deployment>(), namespace_, above->name});
}

}  // namespace

DeploymentController::Observed DeploymentController::observe(const objects::View& view,
                                                             const ObjectName& object) {
  ObservedDeployment observed;
  observed.deployment = view.get<apps::Deployment>(object.namespace_, object.name);
  if (!observed.deployment) return observed;
  const auto& deployment = *observed.deployment;
  const auto& uid = deployment.metadata.uid;
  for (auto& set : view.owned_by<apps::ReplicaSet>(deployment.metadata)) {
    if (controlled_by(set->metadata, uid)) observed.owned.push_back(std::move(set));
  }
  observed.unowned = view.by_index<apps::ReplicaSet>("unowned", object.namespace_);
  observed.exclusive_claim = exclusive_claim_of(view, deployment);
  if (deployment.spec.strategy.type == "Recreate" || !observed.exclusive_claim.empty()) {
    for (const auto& set : observed.owned) {
      auto pods = view.owned_by<core::Pod>(set->metadata);
      if (std::any_of(pods.begin(), pods.end(), [](const auto& pod) { return !is_finished(*pod); }))
        observed.with_pods.push_back(set->metadata.uid);
    }
  }
  observed.copies = observe_copies(view, observed.deployment, observed.owned);
  Rollout rollout = rollout_of(observed);
  observe_pods(view, rollout, observed);
  observed.rollback_cause = rollback_cause(view, rollout);
  observed.name_taken = !rollout.current && bool(view.get<apps::ReplicaSet>(
                                                object.namespace_, set_name(*rollout.deployment)));
  return observed;
}

objects::Plan DeploymentController::reconcile(const ObservedDeployment& seen,
                                              const Inputs& inputs) {
  Plan plan;
  if (!seen.deployment) return plan;
  const auto& deployment = *seen.deployment;
  ObservedDeployment observed = seen;
  if (selects_nothing(deployment)) {
    plan.reports.push_back({true, "SelectingAll",
                            "This deployment is selecting all pods. A non-empty selector is "
                            "required."});
    return plan;
  }
  if (!is_terminating(deployment.metadata))
    claim(controller_reference(objects::View::kind_of<apps::Deployment>(), deployment.metadata),
          selector_of(deployment.spec.selector), true, observed.owned, observed.unowned, plan);
  if (!plan.units.empty())
    return plan;  // first find out which ReplicaSets belong to the Deployment

  Rollout rollout = rollout_of(observed);
  const bool refused = report_refused_rollback(inputs.last, plan);
  if (observed.rollback_cause && !refused && plan_rollback(rollout, *observed.rollback_cause, plan))
    return plan;
  plan_copies(observed.copies, inputs.last, plan);
  count_stable(observed, inputs, rollout, plan);
  bool rolled = step(observed, rollout);
  const auto* current = rollout.current_set();
  if (observed.name_taken && current && !current->read) {
    count_collision(observed, plan);
    return plan;
  }
  auto status = status_of(rollout, rolled, inputs);
  if (const auto wait = refused ? retry_rollback : deadline_interval(deployment, status, inputs))
    plan.requeue_after = std::min(plan.requeue_after.value_or(*wait), *wait);
  note_completion(rollout, status);
  bool created = current && !current->read;
  for (auto& set : rollout.sets) write_set(set, plan);
  write_deployment(observed, rollout.revision, created, std::move(status), plan);
  return plan;
}

std::vector<Watch> DeploymentController::watches() {
  return {watch<apps::ReplicaSet>(enqueue_for_set), watch<core::Pod>(enqueue_deployment_of_pod),
          watch<core::ConfigMap>(enqueue_config_users), watch<core::Secret>(enqueue_config_users)};
}

}  // namespace shoal::controllers
