#include "actors/controllers/replicaset/moves.hpp"

#include "actors/controllers/pod_facts.hpp"
#include "actors/objects/pod_move.hpp"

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
    plan.look_again = std::min(plan.look_again.value_or(left), left);
    return;
  }
  auto unit = objects::unit_of(objects::remove_of(pod), "remove replaced pod " + pod.metadata.name);
  unit.reports.push_back({false, "SuccessfulDelete", "Deleted pod: " + pod.metadata.name});
  plan.units.push_back(std::move(unit));
}

}  // namespace

ReplicaSetController::Pods plan_moves(const apps::ReplicaSet& set,
                                      ReplicaSetController::Pods& active, const Inputs& inputs,
                                      objects::Plan& plan) {
  const auto move_of = [](const auto& pod) { return objects::move_of(*pod); };
  const auto is_moving = [&](const auto& pod) { return move_of(pod) != Move::none; };
  ReplicaSetController::Pods moving, stand_ins;
  std::ranges::copy_if(active, std::back_inserter(moving), is_moving);
  if (moving.empty()) return {};
  std::erase_if(active, is_moving);
  std::ranges::stable_sort(moving, {}, move_of);  // pods that still get traffic are kept first
  const int32_t lacking = set.spec.replicas.value_or(1) - count_available(set, active, inputs);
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
