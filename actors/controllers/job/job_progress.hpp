#pragma once
// JobProgress summarizes the pods of a Job, and Verdict says how the Job ends. Pure.

#include <map>
#include <optional>
#include <string>

#include "actors/controllers/job/index_set.hpp"
#include "actors/controllers/job/job_pods.hpp"
#include "schema/kinds/batch/batch.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

struct JobProgress {
  JobPods active;       // neither finished nor being deleted
  JobPods terminating;  // being deleted, but not finished
  // These include results that the status of the Job does not contain yet.
  int32_t succeeded = 0;
  int32_t failed = 0;
  IndexSet succeeded_indexes;
  IndexSet failed_indexes;  // never retried; only with backoffLimitPerIndex
  // With backoffLimitPerIndex: the newest failed pod of each index that needs another one. It stays
  // tracked until then, because the new pod continues its count of failures.
  std::map<int32_t, objects::Typed<core::Pod>> to_replace;
};
JobProgress progress_of(const batch::Job& job, const JobPods& pods);

// The result of a Job is known. Its remaining pods are stopped before it is finished.
struct Verdict {
  bool success = false;
  std::string reason, message;
};
// Returns the verdict that the status contains, or one that follows from the pods.
std::optional<Verdict> verdict_on(const batch::Job& job, const JobPods& pods,
                                  const JobProgress& progress, bool past_deadline);
// The verdict if enough pods have succeeded. `active` is the number of pods that still run.
std::optional<Verdict> verdict_on_completions(const batch::Job& job, const JobProgress& progress,
                                              size_t active);

// policies.cpp: the podFailurePolicy and the successPolicy of a Job.

struct FailureAction {
  bool counts = true;        // towards backoffLimit and backoffLimitPerIndex
  bool fails_index = false;  // whatever backoffLimitPerIndex is
  std::string fails_job;     // why the failure ends the Job; empty if it does not
};
// Finds the first rule that matches a failed pod. Without one, the failure counts.
FailureAction failure_action_of(const core::Pod& failed, const batch::Job& job);

// Returns the position of the first rule of the successPolicy that is met.
std::optional<size_t> met_success_rule(const batch::Job& job, const IndexSet& succeeded);

}  // namespace shoal::controllers
