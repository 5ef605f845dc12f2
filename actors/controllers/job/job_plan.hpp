#pragma once
// Plans the next step of a Job that is not finished. The new status, the pods that it counts and
// the pods that it creates or stops are written in one transaction. Therefore each pod is counted
// exactly once, without status.uncountedTerminatedPods. Pure.

#include "actors/controllers/job/job_pod_changes.hpp"

namespace shoal::controllers {

// As in Kubernetes, a status update waits this long for further changes of pods.
inline constexpr Duration ready_delay = std::chrono::seconds(1);

objects::Plan plan_job(const batch::Job& job, const JobPods& pods, const Inputs& inputs);

}  // namespace shoal::controllers
