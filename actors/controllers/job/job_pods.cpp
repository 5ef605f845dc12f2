#include "actors/controllers/job/job_pods.hpp"

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "schema/base/contains.hpp"
#include "schema/base/text.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view built_in_manager = "kubernetes.io/job-controller";

std::optional<int32_t> number_of(const core::Pod& pod, std::string_view annotation) {
  const std::string* text = pod.metadata.annotations.get(annotation);
  if (!text) return std::nullopt;
  const auto number = parse_integer<int32_t>(*text);
  return number && *number >= 0 ? number : std::nullopt;
}

// Nothing unless all containers have ended. Sidecars end after the other containers.
std::optional<WallTime> last_container_ended_at(const core::Pod& pod) {
  const auto is_sidecar = [&](const core::ContainerStatus& status) {
    return std::ranges::any_of(pod.spec.initContainers, [&](const core::Container& container) {
      return container.name == status.name && container.restartPolicy == "Always";
    });
  };
  std::optional<WallTime> latest;
  bool all_ended = true;
  const auto reconcile_object = [&](const core::ContainerStatus& status) {
    const auto& ended = status.state.terminated;
    if (!ended || ended->finishedAt.is_zero())
      all_ended = false;
    else
      latest = std::max(latest.value_or(WallTime::min()), wall_of(ended->finishedAt));
  };
  std::ranges::for_each(pod.status.containerStatuses, reconcile_object);
  for (const auto& status : pod.status.initContainerStatuses)
    if (is_sidecar(status)) reconcile_object(status);
  return all_ended ? latest : std::nullopt;
}

}  // namespace

bool is_indexed(const batch::Job& job) {
  return job.spec.completionMode == "Indexed";
}

bool replaces_only_stopped_pods(const batch::Job& job) {
  return job.spec.podReplacementPolicy == "Failed" || job.spec.podFailurePolicy;
}

const batch::JobCondition* true_condition(const batch::Job& job, std::string_view type) {
  for (const auto& condition : job.status.conditions)
    if (condition.type == type && condition.status == "True") return &condition;
  return nullptr;
}

bool is_finished(const batch::Job& job) {
  return true_condition(job, "Complete") || true_condition(job, "Failed");
}

bool is_managed_elsewhere(const batch::Job& job) {
  return job.spec.managedBy && *job.spec.managedBy != built_in_manager;
}

bool is_tracked(const core::Pod& pod) {
  return contains(pod.metadata.finalizers, tracking_finalizer);
}

objects::Operation without_tracking(const core::Pod& pod) {
  core::Pod next = pod;
  std::erase(next.metadata.finalizers, tracking_finalizer);
  return objects::update_of(std::move(next));
}

std::optional<int32_t> index_of(const core::Pod& pod, const batch::Job& job) {
  const auto index = number_of(pod, index_annotation);
  return index && *index < job.spec.completions.value_or(0) ? index : std::nullopt;
}

bool counts_as_failed(const core::Pod& pod, const batch::Job& job) {
  if (pod.status.phase == "Failed") return true;
  // A deleted pod may never reach the phase Failed.
  return !replaces_only_stopped_pods(job) && is_terminating(pod.metadata) &&
         pod.status.phase != "Succeeded";
}

int32_t number_in(const core::Pod& pod, std::string_view annotation) {
  return number_of(pod, annotation).value_or(0);
}

WallTime finished_at(const core::Pod& pod) {
  if (const auto ended = last_container_ended_at(pod)) return *ended;
  const auto* ready = condition_of(pod, "Ready");
  if (ready && ready->status == "False" && !ready->lastTransitionTime.is_zero())
    return wall_of(ready->lastTransitionTime);
  if (is_terminating(pod.metadata))
    return wall_of(pod.metadata.deletionTimestamp) -
           std::chrono::seconds(pod.metadata.deletionGracePeriodSeconds.value_or(0));
  return wall_of(pod.metadata.creationTimestamp);
}

}  // namespace shoal::controllers
