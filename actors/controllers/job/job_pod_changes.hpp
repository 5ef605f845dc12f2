#pragma once
// Decides which pods of a running Job to create and which ones to stop. Pure.

#include <vector>

#include "actors/controllers/framework/new_pod.hpp"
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

}  // namespace shoal::controllers
