#include "actors/controllers/replicaset/moves.hpp"

#include "actors/controllers/framework/kept_outlines.hpp"
#include "actors/controllers/framework/node_health_summary.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/pod_removal.hpp"
#include "actors/controllers/framework/stable_pods.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::controllers {
namespace {

using objects::Move;

// The time that nodes get to stop sending connections to a pod, before it receives SIGTERM.
constexpr Duration endpoint_removal = std::chrono::seconds(2);

int32_t count_available(const apps::ReplicaSet& set, const ReplicaSetController::Pods& pods,
                        const Inputs& inputs) {
  return int32_t(std::ranges::count_if(pods, [&](const auto& pod) {
    return available_at(*pod, set.spec.minReadySeconds, *inputs.times) <= inputs.now;
  }));
}

// The number of available pods that the ReplicaSet needs besides its settled ones.
int32_t wanted_besides_settled(const ReplicaSetController::Observed& observed) {
  return observed.set->spec.replicas.value_or(1) - int32_t(observed.settled.size());
}

void change_move(core::Pod pod, Move move, const Inputs& inputs, objects::Plan& plan) {
  inputs.times->forget("replaced " + pod.metadata.uid);
  const std::string why =
      (move == Move::replaced ? "stop traffic to " : "resume traffic to ") + pod.metadata.name;
  objects::set_move(pod, move, inputs.now);
  plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(pod)), why));
}

void finish_move(const core::Pod& pod, const Inputs& inputs, objects::Plan& plan) {
  if (objects::move_of(pod) != Move::replaced)
    return change_move(pod, Move::replaced, inputs, plan);
  const Duration left =
      inputs.times->seen("replaced " + pod.metadata.uid) + endpoint_removal - inputs.now;
  if (left > Duration()) {
    plan.requeue_after = std::min(plan.requeue_after.value_or(left), left);
    return;
  }
  auto unit = objects::unit_of(objects::remove_of(pod), "remove replaced pod " + pod.metadata.name);
  unit.reports.push_back({false, "SuccessfulDelete", "Deleted pod: " + pod.metadata.name});
  plan.units.push_back(std::move(unit));
}

bool is_unbound(const objects::Typed<core::Pod>& pod) {
  return pod->spec.nodeName.empty();
}

void cancel_move(core::Pod pod, const Inputs& inputs, objects::Plan& plan) {
  const std::string why = "the node of " + pod.metadata.name + " has returned";
  objects::set_move(pod, Move::none, inputs.now);
  plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(pod)), why));
}

void remove_superseded(const core::Pod& pod, const Inputs& inputs, objects::Plan& plan) {
  constexpr Disruption superseded{"ReplacedOnAnotherNode",
                                  "The pod was replaced while its node was unavailable"};
  auto unit = objects::unit_of(remove_disrupted(pod, superseded, inputs.now),
                               "remove superseded pod " + pod.metadata.name);
  unit.reports.push_back({false, "SuccessfulDelete", "Deleted pod: " + pod.metadata.name});
  unit.reports.push_back(
      eviction_report(pod, "Superseded", "it was replaced while its node was unavailable"));
  plan.units.push_back(std::move(unit));
}

// Returns the replacements that are not needed because lost pods have returned. The order for
// scaling down could choose a returned pod, because it has been ready for the shortest time. A
// returned pod that is not ready displaces only a replacement that has no node.
ReplicaSetController::Pods needless_replacements(ReplicaSetController::Pods unproven,
                                                 const ReplicaSetController::Pods& lost,
                                                 int32_t lacking) {
  const auto displaced_by = [&](const auto& test) {
    const int64_t pods = std::ranges::count_if(lost, test);
    return std::clamp<int64_t>(std::ssize(unproven) + pods - lacking, 0, pods);
  };
  const int64_t unbound = std::ranges::count_if(unproven, is_unbound);
  const int64_t by_ready = displaced_by([](const auto& pod) { return is_ready(*pod); });
  const int64_t by_any = displaced_by([](const auto& pod) { return !awaits_its_node(*pod); });
  const int64_t count = std::max(by_ready, std::min(by_any, unbound));
  std::ranges::stable_sort(unproven, {}, [](const auto& pod) {
    return std::tuple(!is_unbound(pod), is_ready(*pod), -pod->metadata.creationTimestamp.unix_s());
  });
  unproven.resize(std::min<int64_t>(count, std::ssize(unproven)));
  return unproven;
}

void remove_replacements(const ReplicaSetController::Pods& needless,
                         ReplicaSetController::Pods& active, objects::Plan& plan) {
  for (const auto& pod : needless) {
    const auto& name = pod->metadata.name;
    plan.units.push_back(objects::unit_of(objects::remove_of(*pod), "remove replacement " + name));
    plan.units.back().reports.push_back({false, "SuccessfulDelete", "Deleted pod: " + name});
    std::erase_if(active, [&](const auto& other) { return other->metadata.name == name; });
  }
}

}  // namespace

LostPods plan_lost_pods(const ReplicaSetController::Observed& observed,
                        ReplicaSetController::Pods& active, const Inputs& inputs,
                        objects::Plan& plan) {
  const auto is_lost = [](const auto& pod) { return objects::move_of(*pod) == Move::node_lost; };
  ReplicaSetController::Pods lost, unproven;
  std::ranges::copy_if(active, std::back_inserter(lost), is_lost);
  if (lost.empty()) {
    StablePods::stop(inputs);
    return LostPods();
  }
  std::erase_if(active, is_lost);
  const auto& spec = observed.set->spec;
  StablePods stable(inputs, plan);
  int32_t lacking = wanted_besides_settled(observed);
  for (const auto& pod : active) {
    if (objects::move_of(*pod) != Move::none) continue;
    const bool available = available_at(*pod, spec.minReadySeconds, *inputs.times) <= inputs.now;
    // StablePods does not know a pod that earlier reconciles have only counted.
    const bool is_settled = inputs.kept && inputs.kept->settled.contain(pod.revision);
    if ((is_settled || stable.contain(*pod)) && available)
      --lacking;
    else
      unproven.push_back(pod);
  }
  const auto needless = needless_replacements(std::move(unproven), lost, lacking);
  remove_replacements(needless, active, plan);
  std::ranges::stable_partition(lost, [](const auto& pod) { return is_ready(*pod); });
  LostPods counts;
  for (const auto& pod : lost) {
    const bool needed = counts.kept + counts.returned < lacking;
    if (needed && !awaits_its_node(*pod)) {
      // Only the move keeps the scheduler from preempting pods for a replacement.
      if (std::ranges::none_of(needless, is_unbound)) cancel_move(*pod, inputs, plan);
      ++counts.returned;
    } else if (needed) {
      ++counts.kept;
    } else if (observed.most_nodes_are_unhealthy && awaits_its_node(*pod)) {
      plan.requeue_after =
          std::min(plan.requeue_after.value_or(check_other_nodes_every), check_other_nodes_every);
    } else {
      remove_superseded(*pod, inputs, plan);
    }
  }
  return counts;
}

ReplicaSetController::Pods plan_moves(const ReplicaSetController::Observed& observed,
                                      ReplicaSetController::Pods& active, const Inputs& inputs,
                                      objects::Plan& plan) {
  const auto move_of = [](const auto& pod) { return objects::move_of(*pod); };
  const auto is_moving = [&](const auto& pod) { return move_of(pod) != Move::none; };
  ReplicaSetController::Pods moving, stand_ins;
  std::ranges::copy_if(active, std::back_inserter(moving), is_moving);
  if (moving.empty()) return {};
  std::erase_if(active, is_moving);
  std::ranges::stable_sort(moving, {}, move_of);  // pods that still get traffic are kept first
  const int32_t lacking =
      wanted_besides_settled(observed) - count_available(*observed.set, active, inputs);
  for (const auto& pod : moving) {
    if (!is_ready(*pod) || std::ssize(stand_ins) >= lacking) {
      finish_move(*pod, inputs, plan);
      continue;
    }
    stand_ins.push_back(pod);
    if (move_of(pod) == Move::replaced) change_move(*pod, Move::requested, inputs, plan);
  }
  return stand_ins;
}

void count_stand_ins(const apps::ReplicaSet& set, const ReplicaSetController::Pods& stand_ins,
                     const Inputs& inputs, apps::ReplicaSetStatus& status) {
  status.readyReplicas =
      std::max(status.readyReplicas, status.availableReplicas + int32_t(stand_ins.size()));
  status.availableReplicas += count_available(set, stand_ins, inputs);
  status.replicas = std::max(status.replicas, status.readyReplicas);
}

}  // namespace shoal::controllers
