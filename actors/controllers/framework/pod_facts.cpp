#include "actors/controllers/framework/pod_facts.hpp"

#include <algorithm>

#include "schema/kinds/common/conditions.hpp"

namespace shoal::controllers {
namespace {

const std::string readiness_followed = "readiness is followed";

}  // namespace

const core::PodCondition* condition_of(const core::Pod& pod, std::string_view type) {
  return find_condition(pod.status, type);
}

bool is_finished(const core::Pod& pod) {
  return pod.status.phase == "Succeeded" || pod.status.phase == "Failed";
}

bool is_active(const core::Pod& pod) {
  return !is_finished(pod) && pod.metadata.deletionTimestamp.is_zero();
}

bool is_ready(const core::Pod& pod) {
  const auto* ready = condition_of(pod, "Ready");
  return ready && ready->status == "True";
}

bool has_run(const core::Pod& pod) {
  const auto& all = pod.status.containerStatuses;
  return std::any_of(all.begin(), all.end(),
                     [](const core::ContainerStatus& each) { return !each.containerID.empty(); });
}

int32_t restarts_of(const core::Pod& pod) {
  int64_t sum = 0;
  for (const auto& container : pod.status.containerStatuses) sum += container.restartCount;
  return static_cast<int32_t>(std::min<int64_t>(sum, INT32_MAX));
}

void follow_readiness(int32_t min_ready_s, FactTimes& times) {
  if (min_ready_s == 0)
    times.forget(readiness_followed);
  else
    times.seen(readiness_followed);
}

WallTime available_at(const core::Pod& pod, int32_t min_ready_s, FactTimes& times) {
  const auto* ready = condition_of(pod, "Ready");
  if (!ready || ready->status != "True") return not_ready;
  if (min_ready_s == 0) return WallTime::min();
  if (ready->lastTransitionTime.is_zero()) return not_ready;
  const std::string fact = "ready " + pod.metadata.uid;
  const WallTime stamp = wall_of(ready->lastTransitionTime);
  const bool followed_before = !times.starting_with(readiness_followed).empty();
  return (followed_before ? times.began(fact, stamp) : times.stamped(fact, stamp)) +
         std::chrono::seconds(min_ready_s);
}

std::string claim_of(const core::Pod& pod, const core::Volume& volume) {
  if (volume.persistentVolumeClaim) return volume.persistentVolumeClaim->claimName;
  return volume.ephemeral ? pod.metadata.name + "-" + volume.name : "";
}

}  // namespace shoal::controllers
