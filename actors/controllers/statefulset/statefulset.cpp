#include "actors/controllers/statefulset/statefulset.hpp"

#include "actors/controllers/framework/counts.hpp"
#include "actors/controllers/framework/kept_outlines.hpp"
#include "actors/controllers/framework/new_pod.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_owners.hpp"
#include "actors/controllers/framework/slow_start.hpp"
#include "actors/controllers/statefulset/identity.hpp"
#include "actors/controllers/statefulset/round.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using ObservedStatefulSet = StatefulSetController::Observed;
using objects::Plan;

Versioned versioned(const apps::StatefulSet& set) {
  return {objects::View::kind_of<apps::StatefulSet>(), set.metadata, set.spec.template_,
          set.status.collisionCount.value_or(0), "controller.kubernetes.io/hash"};
}

void find_claims(const objects::View& view, int64_t ordinal, ObservedStatefulSet& observed) {
  const auto& set = *observed.set;
  for (const auto& from : set.spec.volumeClaimTemplates) {
    const std::string name = claim_name(set, from, ordinal);
    auto claim = view.get<core::PersistentVolumeClaim>(set.metadata.namespace_, name);
    if (claim) observed.claims.emplace(name, std::move(claim));
  }
}

void write_status(const apps::StatefulSet& set, apps::StatefulSetStatus status, Plan& plan) {
  if (status == set.status) return;
  apps::StatefulSet next = set;
  next.status = std::move(status);
  plan.units.push_back(
      objects::unit_of(objects::update_status_of(std::move(next)), "update the status"));
}

// Plans changes of the owners of pods and revisions.
void claim_all(ObservedStatefulSet& observed, Plan& plan) {
  const auto& set = *observed.set;
  const auto reference =
      controller_reference(objects::View::kind_of<apps::StatefulSet>(), set.metadata);
  const auto selector = selector_of(set.spec.selector);
  std::erase_if(observed.unowned,
                [&](const auto& pod) { return !ordinal_of(set, pod->metadata.name); });
  claim(reference, selector, true, observed.owned, observed.unowned, plan);
  claim(reference, selector, true, observed.history.owned, observed.history.unowned, plan);
}

// Returns true if the revisions must be written before anything else can be decided.
bool prepare_history(const ObservedStatefulSet& observed, Plan& plan) {
  const auto& set = *observed.set;
  if (!observed.history.name_taken) return update_history(observed.history, versioned(set), plan);
  auto status = set.status;
  status.collisionCount = bounded_count(int64_t{status.collisionCount.value_or(0)} + 1);
  write_status(set, std::move(status), plan);
  return true;
}

const apps::ControllerRevision& current_revision(const ObservedStatefulSet& observed) {
  for (const auto& revision : observed.history.owned)
    if (revision->metadata.name == observed.set->status.currentRevision) return *revision;
  return *observed.history.owned[*observed.history.current];
}

void clean_up_set_history(const ObservedStatefulSet& observed, const Round& round, Plan& plan) {
  std::set<std::string> used{round.current.metadata.name, round.update.metadata.name};
  for (const auto* members : {&round.wanted, &round.surplus})
    for (const auto& member : *members) used.emplace(member.revision());
  clean_up_history(observed.history, used, round.set.spec.revisionHistoryLimit.value_or(10), plan);
}

void report_refusal(const apps::StatefulSet& set, const LastPlan& last, Plan& plan) {
  const auto* refused = refused_creation(last);
  if (!refused) return;
  const std::string pod = refused->why.substr(create_pod_why.size());
  plan.reports.push_back({true, "FailedCreate",
                          "Create Pod " + pod + " in StatefulSet " + set.metadata.name +
                              " failed error: " + refused->status.message()});
}

// Claims of a StatefulSet have no owner by default; only their names tell where they belong.
void enqueue_for_claim(const ObjectChange& seen, const objects::View& view,
                       std::vector<ObjectName>& out) {
  const auto& metadata = seen.metadata();
  for (auto& name : sets_of_claim(metadata.name))
    if (view.get<apps::StatefulSet>(metadata.namespace_, name))
      out.push_back({&objects::View::kind_of<apps::StatefulSet>(), metadata.namespace_, name});
}

}  // namespace

StatefulSetController::Observed StatefulSetController::observe(const objects::View& view,
                                                               const ObjectName& object,
                                                               KeptOutlines* kept) {
  ObservedStatefulSet observed;
  observed.set = view.get<apps::StatefulSet>(object.namespace_, object.name);
  if (!observed.set) return observed;
  const auto& set = *observed.set;
  observed.history = history_of(view, versioned(set));
  observed.owned = KeptOutlines::pods_of(view, kept, set.metadata, selector_of(set), has_identity);
  observed.unowned = view.by_index<core::Pod>("unowned", object.namespace_);
  if (set.spec.volumeClaimTemplates.empty()) return observed;
  for (const auto& pod : observed.owned)
    if (const auto ordinal = ordinal_of(set, pod->metadata.name))
      find_claims(view, *ordinal, observed);
  for (const int64_t ordinal : missing_ordinals(set, observed.owned))
    find_claims(view, ordinal, observed);
  return observed;
}

objects::Plan StatefulSetController::reconcile(ObservedStatefulSet observed, const Inputs& inputs) {
  Plan plan;
  if (!observed.set) return plan;
  const auto& set = *observed.set;
  const bool terminating = is_terminating(set.metadata);
  if (!terminating) {
    claim_all(observed, plan);
    if (!plan.units.empty() || prepare_history(observed, plan)) return plan;
  }
  if (!observed.history.current) return plan;

  ChurnBackoff churn(set.metadata.generation, observed.owned, inputs, plan);
  Round round{.set = set,
              .claims = observed.claims,
              .current = current_revision(observed),
              .update = *observed.history.owned[*observed.history.current],
              .inputs = inputs,
              .pods_left = pods_at_once_max(inputs.last),
              .new_pods_left = new_pods_max(set.spec, observed.owned),
              .plan = plan,
              .churn = churn};
  add_members(observed.owned, round);
  report_refusal(set, inputs.last, plan);
  if (!terminating) {
    make_steps(round);
    clean_up_set_history(observed, round, plan);
  }
  write_status(set, status_of(round), plan);
  return plan;
}

std::vector<Watch> StatefulSetController::watches() {
  return {watch<core::Pod>(enqueue_pod_owners<apps::StatefulSet>),
          watch<apps::ControllerRevision>(), watch<core::PersistentVolumeClaim>(enqueue_for_claim)};
}

}  // namespace shoal::controllers
