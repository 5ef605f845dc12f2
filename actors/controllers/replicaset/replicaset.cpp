#include "actors/controllers/replicaset/replicaset.hpp"

#include <algorithm>
#include <set>

#include "actors/controllers/framework/churn_backoff.hpp"
#include "actors/controllers/framework/kept_outlines.hpp"
#include "actors/controllers/framework/new_pod.hpp"
#include "actors/controllers/framework/node_health_summary.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/pod_owners.hpp"
#include "actors/controllers/framework/slow_start.hpp"
#include "actors/controllers/replicaset/deletion_order.hpp"
#include "actors/controllers/replicaset/moves.hpp"
#include "schema/base/backoff.hpp"
#include "schema/base/invariant.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::controllers {
namespace {

using ObservedReplicaSet = ReplicaSetController::Observed;
using Pods = ReplicaSetController::Pods;
using objects::Plan;

int32_t wanted(const apps::ReplicaSet& set) {
  return set.spec.replicas.value_or(1);
}

// The status of a pod that moves is updated.
bool stays_in_place(const core::Pod& pod) {
  return objects::move_of(pod) == objects::Move::none;
}

Pods active(const Pods& pods) {
  Pods out;
  for (const auto& pod : pods) {
    if (is_active(*pod)) out.push_back(pod);
  }
  return out;
}

void create_pods(const ObservedReplicaSet& observed, size_t missing, const Inputs& inputs,
                 ChurnBackoff& churn, Plan& plan) {
  const auto& set = *observed.set;
  SHOAL_INVARIANT(!is_terminating(set.metadata) && missing <= size_t(wanted(set)),
                  "a ReplicaSet creates only pods that it wants");
  const size_t count = std::min(
      {missing, pods_at_once_max(inputs.last), new_pods_max(set.spec.template_, observed.owned)});
  if (!may_create_pods(inputs, count)) return;
  std::set<std::string> taken;
  for (const auto& pod : observed.owned) taken.insert(pod->metadata.name);
  for (const auto& pod : observed.settled) taken.emplace(objects::split_key(pod->key).name);
  Random random(inputs.seed);
  const auto owner = controller_reference(*observed.kind, set.metadata);
  for (size_t i = 0; i < count; ++i) {
    core::Pod pod = pod_from(set.spec.template_, set.metadata.namespace_, owner);
    generate_name(pod, set.metadata.name + "-", random, taken);
    churn.note_created(pod);
    std::string name = pod.metadata.name;
    auto unit =
        objects::unit_of(objects::create_of(std::move(pod)), std::string(create_pod_why) + name);
    unit.reports.push_back({false, "SuccessfulCreate", "Created pod: " + name});
    plan.units.push_back(std::move(unit));
  }
}

void remove_pods(const ObservedReplicaSet& observed, Pods pods, size_t surplus,
                 const Inputs& inputs, Plan& plan) {
  SHOAL_INVARIANT(surplus <= pods.size(), "the surplus is among the pods that were read");
  sort_for_deletion(pods, observed.related_on_node, inputs.now);
  for (size_t i = 0; i < std::min(surplus, pods_at_once_max(inputs.last)); ++i) {
    const auto& metadata = pods[i]->metadata;
    SHOAL_INVARIANT(metadata.namespace_ == observed.set->metadata.namespace_,
                    "a ReplicaSet deletes pods only in its namespace");
    SHOAL_INVARIANT(controlled_by(metadata, observed.set->metadata.uid) || !controller_of(metadata),
                    "a ReplicaSet deletes only pods that it controls or adopts");
    auto unit = objects::unit_of(objects::remove_of(objects::View::kind_of<core::Pod>(), metadata),
                                 "remove pod " + metadata.name);
    unit.reports.push_back({false, "SuccessfulDelete", "Deleted pod: " + metadata.name});
    plan.units.push_back(std::move(unit));
  }
}

void set_failure(const ObservedReplicaSet& observed, int64_t diff, const Inputs& inputs,
                 apps::ReplicaSetStatus& status) {
  auto& all = status.conditions;
  auto at = std::find_if(all.begin(), all.end(),
                         [](const auto& c) { return c.type == "ReplicaFailure"; });
  const auto* refused = refused_creation(inputs.last);
  if (refused && at == all.end()) {
    auto& condition = all.emplace_back();
    condition.type = "ReplicaFailure";
    condition.status = "True";
    condition.reason = "FailedCreate";
    condition.message = refused->status.message();
    condition.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(inputs.now));
  }
  bool went_well = inputs.last.committed > 0 && inputs.last.refused == 0;
  if (!refused && at != all.end() && (diff == 0 || went_well)) all.erase(at);
}

bool has_all_labels(const core::Pod& pod, const schema::Labels& labels) {
  return std::all_of(labels.begin(), labels.end(), [&](const auto& label) {
    const auto* value = pod.metadata.labels.get(label.first);
    return value && *value == label.second;
  });
}

apps::ReplicaSetStatus status_of_pods(const ObservedReplicaSet& observed, const Pods& pods,
                                      const Inputs& inputs) {
  const auto& set = *observed.set;
  apps::ReplicaSetStatus status = set.status;
  const auto settled = static_cast<int32_t>(observed.settled.size());
  status.replicas = settled + static_cast<int32_t>(pods.size());
  status.fullyLabeledReplicas = status.readyReplicas = status.availableReplicas = settled;
  for (const auto& pod : pods) {
    status.fullyLabeledReplicas += has_all_labels(*pod, set.spec.template_.metadata.labels);
    status.readyReplicas += is_ready(*pod);
    status.availableReplicas +=
        available_at(*pod, set.spec.minReadySeconds, *inputs.times) <= inputs.now;
  }
  if (observed.counts_terminating)
    status.terminatingReplicas =
        static_cast<int32_t>(std::ranges::count_if(observed.owned, [](const auto& pod) {
          return is_terminating(pod->metadata) && !is_finished(*pod);
        }));
  status.observedGeneration = set.metadata.generation;
  set_failure(observed, int64_t{wanted(set)} - status.replicas, inputs, status);
  return status;
}

// A ready pod becomes available after some time without any change of an object, so the controller
// must requeue the ReplicaSet.
void wait_for_availability(const ObservedReplicaSet& observed, const Pods& pods,
                           const Inputs& inputs, Plan& plan) {
  WallTime next = not_ready;
  for (const auto& pod : pods) {
    const auto at = available_at(*pod, observed.set->spec.minReadySeconds, *inputs.times);
    if (at > inputs.now) next = std::min(next, at);
  }
  if (next == not_ready) return;
  const auto left = std::max<Duration>(next - inputs.now, std::chrono::milliseconds(1));
  plan.requeue_after = std::min(plan.requeue_after.value_or(left), left);
}

// Pods that move are not among those that a smaller ReplicaSet chooses from.
bool may_have_surplus(const ObservedReplicaSet& observed, const schema::LabelSelector& selector) {
  const auto counts = [](const auto& pod) { return is_active(*pod) && stays_in_place(*pod); };
  const auto joins = [&](const auto& pod) {
    return counts(pod) && selector.matches(pod->metadata.labels);
  };
  return std::ssize(observed.settled) + std::ranges::count_if(observed.owned, counts) +
             std::ranges::count_if(observed.unowned, joins) >
         wanted(*observed.set);
}

void observe_owned(const objects::View& view, const schema::LabelSelector& selector,
                   KeptOutlines* kept, ObservedReplicaSet& observed) {
  const auto& set = *observed.set;
  const auto read = [&](std::vector<store::ObjectPtr>* counted) {
    return KeptOutlines::pods_of(view, kept, set.metadata, selector, stays_in_place, counted);
  };
  if (kept)
    kept->settled.set_terms({view.snapshot().cluster_epoch().value, set.metadata.uid,
                             set.spec.selector, set.spec.template_.metadata.labels});
  // Otherwise FactTimes must follow the readiness of each pod.
  observed.owned = read(set.spec.minReadySeconds == 0 ? &observed.settled : nullptr);
  if (observed.settled.empty()) return;
  // creation_back_off() compares such a pod with all others.
  const auto was_rejected = [](const auto& pod) {
    return pod->status.phase == "Failed" && !has_run(*pod);
  };
  if (!may_have_surplus(observed, selector) && std::ranges::none_of(observed.owned, was_rejected))
    return;
  observed.settled.clear();
  observed.owned = read(nullptr);
}

// Notes the pods that only add one to each count of the status.
void note_pods_in_order(const ObservedReplicaSet& observed, const ChurnBackoff& churn,
                        SettledPods& settled) {
  const auto& set = *observed.set;
  const auto selector = selector_of(set);
  std::vector<Revision> in_order;
  for (const auto& pod : observed.settled) in_order.push_back(pod->revision);
  for (const auto& pod : observed.owned)
    if (pod->status.phase == "Running" && is_active(*pod) && is_ready(*pod) &&
        stays_in_place(*pod) && !churn.follows(*pod) &&
        controlled_by(pod->metadata, set.metadata.uid) && selector.matches(pod->metadata.labels) &&
        has_all_labels(*pod, set.spec.template_.metadata.labels))
      in_order.push_back(pod.revision);
  settled.set_in_order(std::move(in_order));
}

}  // namespace

ReplicaSetController::Observed ReplicaSetController::observe(const objects::View& view,
                                                             const ObjectName& object,
                                                             KeptOutlines* kept) {
  return observe_pods(view, view.get<apps::ReplicaSet>(object.namespace_, object.name), kept);
}

ReplicaSetController::Observed ReplicaSetController::observe_pods(
    const objects::View& view, objects::Typed<apps::ReplicaSet> set, KeptOutlines* kept) {
  ObservedReplicaSet observed;
  observed.set = std::move(set);
  if (!observed.set) return observed;
  const auto& metadata = observed.set->metadata;
  const auto selector = selector_of(*observed.set);
  observed.unowned = view.by_index<core::Pod>("unowned", metadata.namespace_);
  observe_owned(view, selector, kept, observed);
  const auto is_lost = [](const auto& pod) {
    return objects::move_of(*pod) == objects::Move::node_lost;
  };
  if (std::ranges::any_of(observed.owned, is_lost))
    observed.most_nodes_are_unhealthy = view.derived<NodeHealthSummary>()->most_are_unhealthy();
  if (!may_have_surplus(observed, selector)) return observed;
  std::vector<Uid> siblings{metadata.uid};
  if (const auto* owner = controller_of(metadata)) {
    for (const auto& set : view.owned_by<apps::ReplicaSet>({metadata.namespace_, owner->uid}))
      if (set->metadata.uid != metadata.uid) siblings.push_back(set->metadata.uid);
  }
  for (const auto& uid : siblings) {
    const objects::Owner sibling(metadata.namespace_, uid);
    for (const auto& pod : objects::owned_pod_outlines(view, sibling, [](auto&) { return true; }))
      if (is_active(*pod)) ++observed.related_on_node[pod->spec.nodeName];
  }
  return observed;
}

objects::Plan ReplicaSetController::reconcile(ObservedReplicaSet observed, const Inputs& inputs) {
  Plan plan;
  if (!observed.set) return plan;
  const auto& set = *observed.set;
  bool terminating = is_terminating(set.metadata);
  if (!terminating)
    claim(controller_reference(*observed.kind, set.metadata), selector_of(set.spec.selector), true,
          observed.owned, observed.unowned, plan);
  follow_readiness(set.spec.minReadySeconds, *inputs.times);
  Pods pods = active(observed.owned);
  const LostPods lost = terminating ? LostPods() : plan_lost_pods(observed, pods, inputs, plan);
  const Pods stand_ins = terminating ? Pods() : plan_moves(observed, pods, inputs, plan);
  const auto present = int32_t(pods.size() + observed.settled.size());
  int64_t diff = int64_t{wanted(set)} - present;
  Duration back_off = diff > 0 ? creation_back_off(observed.owned, inputs.now) : Duration::zero();
  ChurnBackoff churn(set.metadata.generation, observed.owned, inputs, plan);
  if (inputs.kept) note_pods_in_order(observed, churn, inputs.kept->settled);
  if (!terminating && diff > lost.returned && back_off == Duration::zero() && churn.may_create())
    create_pods(observed, size_t(diff - lost.returned), inputs, churn, plan);
  if (!terminating && diff < 0) remove_pods(observed, pods, size_t(-diff), inputs, plan);
  if (const auto* refused = refused_creation(inputs.last))
    plan.reports.push_back({true, "FailedCreate", "Error creating: " + refused->status.message()});

  apps::ReplicaSet next = set;
  next.status = status_of_pods(observed, pods, inputs);
  count_stand_ins(set, stand_ins, inputs, next.status);
  // A lost pod counts as a replica until its replacement exists.
  if (const int32_t with_lost = present + lost.kept + lost.returned; diff > 0)
    next.status.replicas = std::max(next.status.replicas, std::min(with_lost, wanted(set)));
  if (!(next.status == set.status))
    plan.units.push_back(
        objects::unit_of(observed.write_status(std::move(next)), "update the status"));
  wait_for_availability(observed, pods, inputs, plan);
  wait_for_availability(observed, stand_ins, inputs, plan);
  if (!terminating && back_off > Duration::zero())
    plan.requeue_after = std::min(plan.requeue_after.value_or(back_off), back_off);
  return plan;
}

std::vector<Watch> ReplicaSetController::watches() {
  return {watch<core::Pod>(enqueue_pod_owners<apps::ReplicaSet>)};
}

Duration creation_back_off(const std::vector<objects::Typed<core::Pod>>& owned, WallTime now) {
  int64_t ran_s = INT64_MIN, failed_s = INT64_MIN;
  for (const auto& pod : owned)
    if (has_run(*pod)) ran_s = std::max(ran_s, pod->metadata.creationTimestamp.unix_s());
  Duration delay{};
  for (const auto& pod : owned) {
    int64_t created_s = pod->metadata.creationTimestamp.unix_s();
    if (pod->status.phase != "Failed" || has_run(*pod) || created_s < ran_s) continue;
    delay = next_backoff(creation_back_off_first, creation_back_off_max, delay);
    failed_s = std::max(failed_s, created_s);
  }
  if (delay == Duration::zero()) return delay;
  Duration passed = now - bounded_wall(failed_s);
  return delay - std::clamp<Duration>(passed, Duration::zero(), delay);
}

}  // namespace shoal::controllers
