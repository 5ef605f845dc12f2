#include "actors/controllers/disruption/disruption.hpp"

#include <algorithm>
#include <set>

#include "actors/controllers/framework/counts.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/pod_index.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/model/walk/access_path.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::controllers {
namespace {

using policy::PodDisruptionBudget;
using policy::PodDisruptionBudgetStatus;

// An evicted pod that still exists after this time counts as healthy again.
constexpr Duration eviction_max = std::chrono::minutes(2);

// Unlike that of a workload, an empty selector matches all pods of the namespace.
schema::LabelSelector selector_of_budget(const PodDisruptionBudget& budget) {
  if (!budget.spec.selector) return schema::LabelSelector::nothing();
  auto parsed = schema::label_selector_of(*budget.spec.selector);
  return parsed.ok() ? std::move(*parsed) : schema::LabelSelector::nothing();
}

struct Needs {
  int64_t pods = 0;     // pods that should exist
  int64_t healthy = 0;  // pods that must be healthy
};

// Returns the replicas that the controller of a pod should have. A ReplicaSet of a Deployment is
// represented by the Deployment, of which `counted` remembers the uid.
std::optional<int64_t> replicas_of(const objects::View& view, const meta::ObjectMeta& dependent,
                                   const meta::OwnerReference& owner,
                                   std::set<std::string>& counted) {
  const AnyObject controller = find_owner(view, dependent, owner);
  if (!controller) return std::nullopt;
  if (controller.box->is<apps::ReplicaSet>()) {
    const auto* above = controller_of(controller.metadata());
    if (above && above->kind == "Deployment" && find_owner(view, controller.metadata(), *above))
      return replicas_of(view, controller.metadata(), *above, counted);
  }
  const schema::Kind& kind = *controller.kind;
  if (kind.scale_spec.empty()) return std::nullopt;
  if (!counted.insert(owner.uid).second) return 0;
  const auto replicas = schema::get_at(*kind.structure, controller.box->get(), kind.scale_spec);
  return replicas && replicas->is_integer() ? replicas->integer() : 0;
}

Result<int64_t> sum_replicas(const objects::View& view,
                             const std::vector<objects::Typed<core::Pod>>& pods) {
  std::set<std::string> seen, counted;
  int64_t sum = 0;
  for (const auto& pod : pods) {
    const auto* owner = controller_of(pod->metadata);
    if (!owner || !seen.insert(owner->uid).second) continue;
    const auto replicas = replicas_of(view, pod->metadata, *owner, counted);
    if (!replicas)
      return Status(Code::not_found, "found no controllers for pod \"" + pod->metadata.name + "\"");
    sum += bounded_count(*replicas);
  }
  return sum;
}

Result<Needs> needs_of(const DisruptionController::Observed& observed) {
  const auto& spec = observed.budget->spec;
  const auto existing = static_cast<int64_t>(observed.pods.size());
  if (spec.minAvailable && !spec.minAvailable->is_text())
    return Needs{existing, spec.minAvailable->number()};
  if (!spec.minAvailable && !spec.maxUnavailable) return Needs{};  // allows no disruption
  SHOAL_ASSIGN(const int64_t replicas, observed.replicas);
  const auto& share = spec.maxUnavailable ? *spec.maxUnavailable : *spec.minAvailable;
  const auto scaled = share.scaled(replicas, api::Rounding::up);
  if (!scaled) return Status(Code::bad_request, "invalid value: " + share.text());
  return Needs{replicas, spec.maxUnavailable ? std::max<int64_t>(replicas - *scaled, 0) : *scaled};
}

// Keeps the evicted pods whose deletion has not begun, until they are considered to be healthy.
api::StringMap<api::Time> still_disrupted(const DisruptionController::Observed& observed,
                                          const Inputs& inputs, objects::Plan& plan) {
  api::StringMap<api::Time> kept;
  for (const auto& pod : observed.pods) {
    const auto* evicted = observed.budget->status.disruptedPods.get(pod->metadata.name);
    if (!evicted || is_terminating(pod->metadata)) continue;
    const WallTime since =
        inputs.times->began("eviction of " + pod->metadata.uid, wall_of(*evicted));
    const Duration left = since + eviction_max - inputs.now;
    if (left > Duration(0)) {
      kept[pod->metadata.name] = *evicted;
      plan.requeue_after = std::min(plan.requeue_after.value_or(left), left);
    } else {
      plan.reports.push_back({true, "NotDeleted",
                              "Pod was expected by PDB " + pod->metadata.namespace_ + "/" +
                                  observed.budget->metadata.name + " to be deleted but it wasn't"});
    }
  }
  return kept;
}

void set_condition(PodDisruptionBudgetStatus& status, const Inputs& inputs, bool allowed,
                   std::string reason, std::string message) {
  auto found = std::ranges::find(status.conditions, "DisruptionAllowed", &meta::Condition::type);
  if (found == status.conditions.end()) {
    status.conditions.emplace_back().type = "DisruptionAllowed";
    found = status.conditions.end() - 1;
  }
  const std::string value = allowed ? "True" : "False";
  if (found->status != value)
    found->lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(inputs.now));
  found->status = value;
  found->reason = std::move(reason);
  found->message = std::move(message);
  found->observedGeneration = status.observedGeneration;
}

void count_pods(const DisruptionController::Observed& observed, const Needs& needs,
                const Inputs& inputs, objects::Plan& plan, PodDisruptionBudgetStatus& status) {
  status.disruptedPods = still_disrupted(observed, inputs, plan);
  const auto healthy = std::ranges::count_if(observed.pods, [&](const auto& pod) {
    return !is_terminating(pod->metadata) && !status.disruptedPods.get(pod->metadata.name) &&
           is_ready(*pod) && objects::move_of(*pod) == objects::Move::none;
  });
  const int64_t allowed = needs.pods > 0 ? std::max<int64_t>(healthy - needs.healthy, 0) : 0;
  status.currentHealthy = static_cast<int32_t>(healthy);
  status.desiredHealthy = bounded_count(needs.healthy);
  status.expectedPods = bounded_count(needs.pods);
  status.disruptionsAllowed = static_cast<int32_t>(allowed);
  status.observedGeneration = observed.budget->metadata.generation;
  set_condition(status, inputs, allowed > 0, allowed > 0 ? "SufficientPods" : "InsufficientPods",
                "");
}

// Shares are computed from the replicas of controllers, so pods without one are left out.
bool overlooks_pods(const DisruptionController::Observed& observed) {
  const auto& spec = observed.budget->spec;
  return (spec.maxUnavailable || (spec.minAvailable && spec.minAvailable->is_text())) &&
         std::ranges::any_of(observed.pods,
                             [](const auto& pod) { return !controller_of(pod->metadata); });
}

// Enqueues the budgets that select the pod before or after the change.
void enqueue_budgets(const ObjectChange& seen, const objects::View& view,
                     std::vector<ObjectName>& out) {
  const auto& kind = objects::View::kind_of<PodDisruptionBudget>();
  view.each(kind, seen.metadata().namespace_, [&](const objects::BoxPtr& box) {
    const auto& budget = box->as<PodDisruptionBudget>();
    const auto selector = selector_of_budget(budget);
    const auto selects = [&](const objects::BoxPtr& pod) {
      return pod && selector.matches(pod->as<core::Pod>().metadata.labels);
    };
    if (selects(seen.before) || selects(seen.after))
      out.push_back({&kind, budget.metadata.namespace_, budget.metadata.name});
    return true;
  });
}

}  // namespace

std::vector<Watch> DisruptionController::watches() {
  return {watch<core::Pod>(enqueue_budgets)};
}

DisruptionController::Observed DisruptionController::observe(const objects::View& view,
                                                             const ObjectName& object) {
  Observed observed;
  observed.budget = view.get<PodDisruptionBudget>(object.namespace_, object.name);
  if (!observed.budget) return observed;
  observed.pods = select_pods(view, object.namespace_, selector_of_budget(*observed.budget));
  observed.replicas = sum_replicas(view, observed.pods);
  return observed;
}

objects::Plan DisruptionController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan;
  if (!observed.budget) return plan;
  PodDisruptionBudget next = *observed.budget;
  const auto needs = needs_of(observed);
  std::vector<objects::Report> reports;
  if (needs.ok()) {
    count_pods(observed, *needs, inputs, plan, next.status);
    if (observed.pods.empty()) reports.push_back({false, "NoPods", "No matching pods found"});
    if (overlooks_pods(observed))
      reports.push_back({true, "UnmanagedPods",
                         "Some selected pods have no controller, so the number of expected pods is "
                         "wrong. Set spec.minAvailable to an integer instead."});
  } else {
    const std::string why = needs.status().message();
    next.status.disruptionsAllowed = 0;
    set_condition(next.status, inputs, false, "SyncFailed", why);
    reports.push_back({true, "CalculateExpectedPodCountFailed",
                       "Failed to calculate the number of expected pods: " + why});
  }
  if (next.status == observed.budget->status) return plan;
  auto unit = objects::unit_of(objects::update_status_of(std::move(next)),
                               "the healthy pods of the budget have changed");
  unit.reports = std::move(reports);
  plan.units.push_back(std::move(unit));
  return plan;
}

}  // namespace shoal::controllers
