#include "actors/controllers/framework/stable_pods.hpp"

#include <algorithm>

#include "actors/controllers/framework/pod_facts.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::controllers {
namespace {

const std::string prefix = "stability ";
const std::string followed = prefix + "is followed";

}  // namespace

StablePods::StablePods(const Inputs& inputs, objects::Plan& plan)
    : inputs_(inputs), plan_(plan), followed_before_(inputs.times->known(followed).has_value()) {
  inputs.times->seen(followed);
}

void StablePods::stop(const Inputs& inputs) {
  for (const auto& fact : inputs.times->starting_with(prefix)) inputs.times->forget(fact);
}

bool StablePods::contain(const core::Pod& pod) {
  if (!is_active(pod) || !is_ready(pod)) return false;
  // A quick restart may not show in the condition.
  const std::string fact = prefix + pod.metadata.uid + " " + std::to_string(restarts_of(pod));
  // Timestamps are rounded down to seconds. Only the first reconcile has to believe them.
  const auto changed = condition_of(pod, "Ready")->lastTransitionTime;
  const WallTime stamp =
      changed.is_zero() ? WallTime() : wall_of(changed) + std::chrono::seconds(1);
  FactTimes& times = *inputs_.times;
  const WallTime since = followed_before_ ? times.began(fact, stamp) : times.stamped(fact, stamp);
  const Duration left = since + stable_after - inputs_.now;
  if (left <= Duration::zero()) return true;
  plan_.requeue_after = std::min(plan_.requeue_after.value_or(left), left);
  return false;
}

bool awaits_its_node(const core::Pod& pod) {
  const auto* ready = condition_of(pod, "Ready");
  return ready && ready->status != "True" && ready->reason == objects::node_not_ready_reason;
}

void set_not_ready(core::Pod& pod, std::string_view reason, WallTime now) {
  auto& all = pod.status.conditions;
  auto ready = std::ranges::find(all, "Ready", &core::PodCondition::type);
  if (ready == all.end()) ready = all.emplace(all.end());
  if (ready->status != "False")
    ready->lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(now));
  ready->type = "Ready";
  ready->status = "False";
  ready->reason = reason;
}

}  // namespace shoal::controllers
