#include "actors/controllers/job/job.hpp"

#include <algorithm>

#include "actors/controllers/framework/churn_backoff.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/seconds.hpp"
#include "actors/controllers/framework/slow_start.hpp"
#include "actors/controllers/job/job_progress.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using objects::Plan;
using objects::Report;

void requeue_in(Duration delay, Plan& plan) {
  plan.requeue_after = std::min(plan.requeue_after.value_or(delay), delay);
}

api::Time time_of(const Inputs& inputs) {
  return api::Time::from_unix_ns(to_unix_ns(inputs.now));
}

bool is_suspended(const batch::Job& job) {
  return job.spec.suspend.value_or(false);
}

bool past_deadline(const batch::Job& job, const Inputs& inputs, Plan& plan) {
  if (!job.spec.activeDeadlineSeconds || is_suspended(job) || job.status.startTime.is_zero())
    return false;
  const WallTime start = inputs.times->stamped("start", wall_of(job.status.startTime));
  const Duration left = start + bounded_seconds(*job.spec.activeDeadlineSeconds) - inputs.now;
  if (left > Duration::zero()) requeue_in(left, plan);
  return left <= Duration::zero();
}

// Adds or changes a condition. Returns false if it was the same before. A condition that is not
// there is already False.
bool set_condition(std::string type, std::string status, std::string reason, std::string message,
                   const Inputs& inputs, batch::JobStatus& in) {
  auto at = std::ranges::find(in.conditions, type, &batch::JobCondition::type);
  if (at == in.conditions.end()) {
    if (status == "False") return false;
    at = in.conditions.insert(at, batch::JobCondition{});
  } else if (at->status == status && at->reason == reason && at->message == message) {
    return false;
  }
  at->type = std::move(type);
  at->status = std::move(status);
  at->reason = std::move(reason);
  at->message = std::move(message);
  at->lastProbeTime = at->lastTransitionTime = time_of(inputs);
  return true;
}

// One step of a Job: the changes of its pods, and the resulting status.
struct Step {
  const batch::Job& job;
  const Inputs& inputs;
  JobProgress progress;
  JobPodChanges changes;
  std::optional<Verdict> verdict;
  batch::JobStatus status = job.status;
  std::vector<objects::Operation> pods;  // stopped and counted ones
  std::vector<Report> reports;
  bool more = false;  // further pods have to be stopped or counted
  // A creation was refused the last time, so each new pod gets a unit of its own. Finished pods are
  // then counted whether or not new ones can be created.
  bool create_apart = false;

  size_t active_left() const {
    return progress.active.size() - changes.stopped.size() +
           (create_apart ? 0 : changes.created.size());
  }
};

void change_pods(const JobPods& pods, Step& step, Plan& plan) {
  ChurnBackoff churn(step.job.metadata.generation, pods, step.inputs, plan,
                     ChurnBackoff::Counts::deletions);
  if (step.verdict)
    step.changes.stopped = step.progress.active;
  else if (!is_terminating(step.job.metadata))
    step.changes = pod_changes(step.job, pods, step.progress, step.inputs);
  auto& [created, stopped, wait] = step.changes;
  if (!created.empty() && !churn.may_create()) created.clear();
  step.more = stopped.size() > job_pods_at_once_max;
  if (step.more) stopped.resize(job_pods_at_once_max);
  if (step.create_apart) {
    const size_t committed = step.inputs.last.committed;
    created.resize(std::min(created.size(), std::max<size_t>(2 * committed, 1)));
  }
  if (!may_create_pods(step.inputs, created.size())) created.clear();
  if (!step.create_apart) {
    for (const auto& pod : created)
      if (const auto index = index_of(pod, step.job)) step.progress.to_replace.erase(*index);
  }
  for (const auto& pod : created) churn.note_created(pod);
}

void set_suspended(Step& step) {
  if (is_suspended(step.job)) {
    step.status.startTime = {};
    if (set_condition("Suspended", "True", "JobSuspended", "Job suspended", step.inputs,
                      step.status))
      step.reports.push_back({false, "Suspended", "Job suspended"});
  } else if (set_condition("Suspended", "False", "JobResumed", "Job resumed", step.inputs,
                           step.status)) {
    step.status.startTime = time_of(step.inputs);
    step.reports.push_back({false, "Resumed", "Job resumed"});
  }
}

// Adds the result of a pod to the status. If the Job has failed, all its pods count as failed.
void count(const core::Pod& pod, Step& step) {
  const batch::Job& job = step.job;
  if (is_indexed(job) && !index_of(pod, job)) return;
  const bool job_failed = step.verdict && !step.verdict->success;
  if (pod.status.phase == "Succeeded")
    ++step.status.succeeded;
  else if (job_failed || counts_as_failed(pod, job))
    step.status.failed += failure_action_of(pod, job).counts;
}

// Whether the result of the pod is known and need not be kept for its replacement.
bool may_count(const core::Pod& pod, const Step& step) {
  if (!is_tracked(pod)) return false;
  if (step.verdict || is_terminating(step.job.metadata) || pod.status.phase == "Succeeded")
    return true;
  if (!counts_as_failed(pod, step.job)) return false;
  const auto index = index_of(pod, step.job);
  const auto kept = index ? step.progress.to_replace.find(*index) : step.progress.to_replace.end();
  return kept == step.progress.to_replace.end() || kept->second->metadata.uid != pod.metadata.uid;
}

void stop_pods(Step& step) {
  for (const auto& pod : step.changes.stopped) {
    // Pods that are not needed any more have not failed.
    if (step.verdict && is_tracked(*pod)) count(*pod, step);
    objects::Operation operation = objects::remove_of(*pod);
    operation.finalizers.emplace_back(tracking_finalizer);
    step.pods.push_back(std::move(operation));
    step.reports.push_back({false, "SuccessfulDelete", "Deleted pod: " + pod->metadata.name});
  }
}

void count_pods(const JobPods& pods, Step& step) {
  const bool only_finished = step.verdict || !is_terminating(step.job.metadata);
  for (const auto& pod : pods) {
    if (only_finished && is_active(*pod)) continue;
    if (!may_count(*pod, step)) continue;
    if (step.pods.size() >= job_pods_at_once_max) {
      step.more = true;
      return;
    }
    count(*pod, step);
    step.pods.push_back(without_tracking(*pod));
  }
}

void set_counts(Step& step) {
  const auto& stopped = step.changes.stopped;
  const auto ready = [](const auto& pod) { return is_ready(*pod); };
  batch::JobStatus& status = step.status;
  status.active = static_cast<int32_t>(step.active_left());
  status.ready = static_cast<int32_t>(std::ranges::count_if(step.progress.active, ready) -
                                      std::ranges::count_if(stopped, ready));
  status.terminating = static_cast<int32_t>(step.progress.terminating.size() + stopped.size());
  status.uncountedTerminatedPods.emplace();
  if (!is_indexed(step.job)) return;
  status.succeeded = step.progress.succeeded;
  status.completedIndexes = step.progress.succeeded_indexes.text();
  if (step.job.spec.backoffLimitPerIndex)
    status.failedIndexes = step.progress.failed_indexes.text();
}

// The Job is finished when all its pods have stopped.
void set_result(Step& step) {
  if (!step.verdict) return;
  const auto& [success, reason, message] = *step.verdict;
  batch::JobStatus& status = step.status;
  set_condition(success ? "SuccessCriteriaMet" : "FailureTarget", "True", reason, message,
                step.inputs, status);
  if (step.more || status.active > 0 || *status.terminating > 0) return;
  set_condition(success ? "Complete" : "Failed", "True", reason, message, step.inputs, status);
  if (!success) return step.reports.push_back({true, reason, message});
  status.completionTime = time_of(step.inputs);
  if (step.job.spec.completions && status.succeeded > *step.job.spec.completions)
    step.reports.push_back({true, "TooManySucceededPods",
                            "Too many succeeded pods running after completion count reached"});
  step.reports.push_back({false, "Completed", "Job completed"});
}

std::string names_of(const std::vector<core::Pod>& pods) {
  std::string names = pods.front().metadata.name;
  if (pods.size() > 1) names += " and " + std::to_string(pods.size() - 1) + " more";
  return names;
}

void create_pods(Step& step, objects::Unit& unit, Plan& plan) {
  std::vector<core::Pod>& created = step.changes.created;
  if (!created.empty() && !step.create_apart)
    unit.why = std::string(create_pod_why) + names_of(created);
  for (core::Pod& pod : created) {
    const std::string name = pod.metadata.name;
    objects::Unit own =
        objects::unit_of(objects::create_of(std::move(pod)), std::string(create_pod_why) + name);
    own.reports.push_back({false, "SuccessfulCreate", "Created pod: " + name});
    if (step.create_apart) {
      plan.units.push_back(std::move(own));
    } else {
      std::ranges::move(own.operations, std::back_inserter(unit.operations));
      std::ranges::move(own.reports, std::back_inserter(unit.reports));
    }
  }
}

// Pods become ready one after the other, and most Jobs finish soon afterwards. If nothing else has
// changed, the number of ready pods is not written at once.
bool may_wait(const Step& step, Plan& plan) {
  batch::JobStatus same = step.status;
  same.ready = step.job.status.ready;
  if (!(same == step.job.status)) return false;
  const WallTime since = step.inputs.times->seen("ready " + std::to_string(*step.status.ready));
  const Duration left = since + ready_delay - step.inputs.now;
  if (left > Duration::zero()) requeue_in(left, plan);
  return left > Duration::zero();
}

void write(Step& step, Plan& plan) {
  objects::Unit unit;
  unit.why = "update the status";
  create_pods(step, unit, plan);
  const bool only_status = step.pods.empty() && unit.operations.empty();
  if (only_status && (step.status == step.job.status || may_wait(step, plan))) return;
  batch::Job next = step.job;
  next.status = std::move(step.status);
  std::ranges::move(step.pods, std::back_inserter(unit.operations));
  std::ranges::move(step.reports, std::back_inserter(unit.reports));
  unit.operations.push_back(objects::update_status_of(std::move(next)));
  plan.units.insert(plan.units.begin(), std::move(unit));
}

}  // namespace

Plan plan_job(const batch::Job& job, const JobPods& pods, const Inputs& inputs) {
  Plan plan;
  Step step{.job = job, .inputs = inputs, .progress = progress_of(job, pods)};
  if (const Refused* refused = refused_creation(inputs.last)) {
    step.create_apart = true;
    plan.reports.push_back({true, "FailedCreate", "Error creating: " + refused->status.message()});
  }
  step.verdict = verdict_on(job, pods, step.progress, past_deadline(job, inputs, plan));
  change_pods(pods, step, plan);
  if (step.changes.wait) requeue_in(*step.changes.wait, plan);
  if (!step.verdict) step.verdict = verdict_on_completions(job, step.progress, step.active_left());
  if (step.status.startTime.is_zero() && !is_suspended(job))
    step.status.startTime = time_of(inputs);
  if (!step.verdict && !is_terminating(job.metadata)) set_suspended(step);
  stop_pods(step);
  count_pods(pods, step);
  set_counts(step);
  set_result(step);
  write(step, plan);
  return plan;
}

}  // namespace shoal::controllers
