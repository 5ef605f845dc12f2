#pragma once
// JobController runs pods until enough of them have succeeded or too many have failed, and deletes
// the finished Job when spec.ttlSecondsAfterFinished has passed. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/job/job_pod_changes.hpp"
#include "actors/controllers/job/job_pods.hpp"

namespace shoal::controllers {

// How often a Job with manualSelector looks for pods to adopt. Other Jobs are notified about their
// pods.
inline constexpr Duration adopt_every = std::chrono::seconds(30);

struct JobController {
  static constexpr std::string_view name = "job";
  using Primary = batch::Job;
  struct Observed {
    objects::Typed<batch::Job> job;
    // Empty if the Job is finished or managed by another controller.
    JobPods owned;    // most active ones are outlines (objects/outline.hpp)
    JobPods unowned;  // pods in its namespace without a controller
  };
  static Observed observe(const objects::View& view, const ObjectName& object,
                          KeptOutlines* kept = nullptr);
  static objects::Plan reconcile(Observed observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

// job_plan.cpp: plans the next step of a Job that is not finished. The new status, the pods that it
// counts and the pods that it creates or stops are written in one transaction. Therefore each pod
// is counted exactly once, without status.uncountedTerminatedPods.

// As in Kubernetes, a status update waits this long for further changes of pods.
inline constexpr Duration ready_delay = std::chrono::seconds(1);

objects::Plan plan_job(const batch::Job& job, const JobPods& pods, const Inputs& inputs);

}  // namespace shoal::controllers
