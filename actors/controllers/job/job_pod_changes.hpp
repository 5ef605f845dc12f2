#pragma once
// Decides which pods of a running Job to create and which ones to stop. Pure.

#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/new_pod.hpp"
#include "actors/controllers/job/job_pods.hpp"
#include "actors/controllers/job/job_progress.hpp"

namespace shoal::controllers {

// The maximum number of pods that one reconcile creates, stops or counts.
inline constexpr size_t job_pods_at_once_max = 100;

struct JobPodChanges {
  std::vector<core::Pod> created;
  JobPods stopped;               // active ones
  std::optional<Duration> wait;  // for a failed pod to be replaced
};
JobPodChanges pod_changes(const batch::Job& job, const JobPods& pods, const JobProgress& progress,
                          const Inputs& inputs);

// back_off.cpp: how long a Job waits before it replaces failed pods.

// The delay after the first failure. It doubles with each further failure.
inline constexpr Duration job_delay_first = std::chrono::seconds(10);
inline constexpr Duration job_delay_max = std::chrono::minutes(10);

// Returns the remaining time until any failed pod may be replaced. It depends on the number of
// failures since the last success.
Duration replacement_delay(const JobPods& pods, const Inputs& inputs);
// The same for Jobs with backoffLimitPerIndex. `failed` is the newest pod of an index.
Duration replacement_delay(const core::Pod& failed, const Inputs& inputs);

}  // namespace shoal::controllers
