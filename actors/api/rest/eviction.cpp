// Evictions: deletions of pods that respect PodDisruptionBudgets. The transaction that deletes the
// pod also counts the disruption in the budget, so two evictions cannot both use the last one.
// A Deployment can ask that its pods are moved instead (storage/objects/pod_move.hpp).

#include "actors/api/rest/write_step.hpp"
#include "actors/api/writes/registry/managed_fields.hpp"
#include "actors/api/writes/registry/write_steps.hpp"
#include "schema/kinds/admission/policy.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/common/conditions.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/pod_status.hpp"
#include "schema/kinds/policy/disruption.hpp"
#include "schema/model/walk/select.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::api {
namespace {

constexpr size_t disrupted_pods_max = 2000;
constexpr int32_t retry_after_s = 10;
constexpr std::string_view allows_none = " does not allow evicting pods currently";

// Such a pod is not available, so its eviction disrupts nothing.
bool is_free(const core::Pod& pod) {
  const std::string& phase = pod.status.phase;
  return phase == "Succeeded" || phase == "Failed" || phase == "Pending" ||
         !pod.metadata.deletionTimestamp.is_zero();
}

bool is_ready(const core::Pod& pod) {
  return condition_status(pod.status, "Ready") == "True";
}

std::vector<objects::BoxPtr> budgets_of(const objects::View& view, const core::Pod& pod) {
  std::vector<objects::BoxPtr> budgets;
  const auto& kind = objects::View::kind_of<policy::PodDisruptionBudget>();
  view.each(kind, pod.metadata.namespace_, [&](const objects::BoxPtr& box) {
    const auto& wanted = box->as<policy::PodDisruptionBudget>().spec.selector;
    if (!wanted) return true;
    const auto selector = schema::label_selector_of(*wanted);
    if (selector.ok() && selector->matches(pod.metadata.labels)) budgets.push_back(box);
    return true;
  });
  return budgets;
}

Status too_many_disruptions(const std::string& why, int32_t retry_s) {
  StatusDetails details;
  details.causes = {{"DisruptionBudget", why, ""}};
  details.retry_after_s = retry_s;
  return {Code::too_many_requests,
          "Cannot evict pod as it would violate the pod's disruption budget.", std::move(details)};
}

// Explains why a budget allows no disruption. The text continues the name of the budget.
std::string why_exhausted(const policy::PodDisruptionBudgetStatus& status) {
  const auto found =
      std::ranges::find(status.conditions, "DisruptionAllowed", &meta::Condition::type);
  const bool explains =
      found != status.conditions.end() && found->status == "False" && !found->message.empty();
  const std::string refusal(allows_none);
  if (explains && found->reason == "SyncFailed")
    return refusal + " because it failed sync: " + found->message;
  if (status.currentHealthy <= status.desiredHealthy)
    return " needs " + std::to_string(status.desiredHealthy) + " healthy pods and has " +
           std::to_string(status.currentHealthy) + " currently";
  return explains ? refusal + " (" + found->reason + "): " + found->message : refusal;
}

Status check_budget(const policy::PodDisruptionBudget& budget) {
  const auto& status = budget.status;
  const std::string subject = "The disruption budget " + budget.metadata.name;
  const auto refuse = [&](std::string_view why, const char* cause) {
    return forbidden({"policy", "poddisruptionbudget", ""}, budget.metadata.name, why,
                     {{"DisruptionBudget", subject + std::string(allows_none) + ": " + cause, ""}});
  };
  if (status.observedGeneration < budget.metadata.generation)
    return too_many_disruptions(subject + " is still being processed by the server.",
                                retry_after_s);
  if (status.disruptionsAllowed < 0)
    return refuse("pdb disruptions allowed is negative", "pdb disruptions allowed is negative");
  if (status.disruptedPods.size() > disrupted_pods_max)
    return refuse("DisruptedPods map too big - too many evictions not confirmed by PDB controller",
                  "too many pending evictions not confirmed by PDB controller");
  if (status.disruptionsAllowed > 0) return {};
  return too_many_disruptions(subject + why_exhausted(status), 0);
}

void forbid_more(policy::PodDisruptionBudgetStatus& status, api::Time now) {
  auto& conditions = status.conditions;
  auto found = std::ranges::find(conditions, "DisruptionAllowed", &meta::Condition::type);
  if (found == conditions.end()) {
    conditions.emplace_back().type = "DisruptionAllowed";
    found = conditions.end() - 1;
  }
  if (found->status != "False") found->lastTransitionTime = now;
  found->status = "False";
  found->reason = "InsufficientPods";
  found->observedGeneration = status.observedGeneration;
}

// Adds the changed budget to the transaction.
void count_disruption(const WriteContext& context, const objects::View& view,
                      const objects::BoxPtr& stored, const std::string& pod,
                      log::Transaction& transaction) {
  const auto& kind = objects::View::kind_of<policy::PodDisruptionBudget>();
  schema::Box next = stored->clone();
  auto& budget = next.as<policy::PodDisruptionBudget>();
  const auto now = api::Time::from_unix_ns(to_unix_ns(context.now));
  budget.status.disruptedPods[pod] = now;
  --budget.status.disruptionsAllowed;
  if (budget.status.disruptionsAllowed == 0) forbid_more(budget.status, now);
  WriteContext server = context;
  server.manager = {std::string(manager_server), "status"};
  budget.metadata.managedFields = managed_fields(server, {kind, stored.get(), next, "status"}, {});
  const auto& metadata = budget.metadata;
  const auto object =
      view.snapshot().get(objects::key_of(kind, metadata.namespace_, metadata.name));
  transaction.preconditions.push_back(log::precondition::AtRevision{object->key, object->revision});
  put_object(view, kind, next, FreeCapacity::unchanged, transaction);
}

// An unhealthy pod can be evicted without using the budget, if the healthy ones suffice.
bool needs_no_budget(const core::Pod& pod, const policy::PodDisruptionBudget& budget) {
  if (is_ready(pod)) return false;
  if (budget.spec.unhealthyPodEvictionPolicy == "AlwaysAllow") return true;
  const auto& status = budget.status;
  return status.currentHealthy >= status.desiredHealthy && status.desiredHealthy > 0;
}

void mark_as_evicted(schema::Box& object, WallTime now) {
  auto& conditions = object.as<core::Pod>().status.conditions;
  auto found = std::ranges::find(conditions, "DisruptionTarget", &core::PodCondition::type);
  if (found == conditions.end()) {
    conditions.emplace_back().type = "DisruptionTarget";
    found = conditions.end() - 1;
  }
  if (found->status != "True") found->lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(now));
  found->status = "True";
  found->reason = "EvictionByEvictionAPI";
  found->message = "Eviction API: evicting";
}

RemoveOptions options_of(const policy::Eviction& eviction) {
  RemoveOptions options;
  options.admitted = true;
  options.prepare = mark_as_evicted;
  if (!eviction.deleteOptions) return options;
  options.grace_s = eviction.deleteOptions->gracePeriodSeconds;
  if (const auto& conditions = eviction.deleteOptions->preconditions) {
    options.uid = conditions->uid;
    options.resource_version = conditions->resourceVersion;
  }
  return options;
}

template <class Owner>
objects::Typed<Owner> live_controller(const objects::View& view, const meta::ObjectMeta& child) {
  for (const auto& reference : child.ownerReferences) {
    if (!reference.controller.value_or(false)) continue;
    auto owner = view.get<Owner>(child.namespace_, reference.name);
    if (owner && owner->metadata.uid == reference.uid &&
        owner->metadata.deletionTimestamp.is_zero())
      return owner;
  }
  return {};
}

bool is_replaced_first(const objects::View& view, const core::Pod& pod) {
  if (is_free(pod) || !is_ready(pod)) return false;
  const auto set = live_controller<apps::ReplicaSet>(view, pod.metadata);
  if (!set) return false;
  const auto deployment = live_controller<apps::Deployment>(view, set->metadata);
  if (!deployment) return false;
  const auto* value = deployment->metadata.annotations.get("shoal.dev/replace-before-eviction");
  return value && *value == "true";
}

// Turns the planned deletion, which has checked the preconditions, into the request for a move.
void move_instead(const WriteContext& context, const objects::View& view, const schema::Box& stored,
                  PlannedWrite& planned) {
  const auto& kind = objects::View::kind_of<core::Pod>();
  planned = {};
  planned.object = stored.clone();
  auto& pod = planned.object.as<core::Pod>();
  planned.warnings.push_back("pod " + pod.metadata.name +
                             " keeps running until its replacement is available");
  planned.unchanged = objects::move_of(pod) != objects::Move::none;
  if (planned.unchanged) return;
  objects::set_move(pod, objects::Move::requested, context.now);
  const auto object =
      view.snapshot().get(objects::key_of(kind, pod.metadata.namespace_, pod.metadata.name));
  planned.transaction.preconditions.push_back(
      log::precondition::AtRevision{object->key, object->revision});
  put_object(view, kind, planned.object, FreeCapacity::unchanged, planned.transaction);
}

}  // namespace

Result<PlannedWrite> plan_eviction(const WriteContext& context, const objects::View& view,
                                   const Call& call, const schema::Box& eviction) {
  const auto& asked = eviction.as<policy::Eviction>();
  const std::string& name = call.target.name;
  if (asked.metadata.name != name)
    return bad_request("name in URL does not match name in Eviction object");
  const auto existing = view.get(*call.kind, call.target.namespace_, name);
  if (!existing) return not_found(resource_name(*call.kind), name);
  PlannedWrite admission;
  schema::Box admitted = eviction.clone();
  const ResourceAction action{Action::create, *call.kind, "eviction", call.target.namespace_, name};
  AdmissionRequest request{action, context, view, nullptr, &admitted, admission};
  SHOAL_TRY(admit(request));
  const auto& pod = existing->as<core::Pod>();
  // A move never lowers the number of available pods, so it needs no budget.
  const bool moves = is_replaced_first(view, pod);
  const auto budgets =
      is_free(pod) || moves ? std::vector<objects::BoxPtr>() : budgets_of(view, pod);
  if (budgets.size() > 1)
    return Status(Code::internal,
                  "This pod has more than one PodDisruptionBudget, which the eviction subresource "
                  "does not support.");
  log::Transaction counted;
  if (!budgets.empty() &&
      !needs_no_budget(pod, budgets.front()->as<policy::PodDisruptionBudget>())) {
    SHOAL_TRY(check_budget(budgets.front()->as<policy::PodDisruptionBudget>()));
    count_disruption(context, view, budgets.front(), name, counted);
  }
  SHOAL_ASSIGN(auto planned, plan_remove(context, view, *call.kind, call.target.namespace_, name,
                                         options_of(asked)));
  if (moves) move_instead(context, view, *existing, planned);
  add_admission(std::move(admission), planned);
  auto& transaction = planned.transaction;
  std::ranges::move(counted.preconditions, std::back_inserter(transaction.preconditions));
  std::ranges::move(counted.writes, std::back_inserter(transaction.writes));
  // Nothing is proposed for a dry run.
  if (asked.deleteOptions && !asked.deleteOptions->dryRun.empty()) planned.unchanged = true;
  return planned;
}

}  // namespace shoal::api
