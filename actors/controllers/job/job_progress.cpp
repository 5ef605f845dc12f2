#include "actors/controllers/job/job_progress.hpp"

#include <algorithm>

#include "actors/controllers/framework/counts.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::controllers {
namespace {

// Adds the result of a tracked pod.
void add_result(const batch::Job& job, const core::Pod& pod, JobProgress& progress) {
  const auto index = index_of(pod, job);
  if (is_indexed(job) && !index) return;
  if (pod.status.phase == "Succeeded") {
    progress.succeeded = bounded_count(int64_t{progress.succeeded} + 1);
    if (index) progress.succeeded_indexes.add(*index);
  } else if (counts_as_failed(pod, job)) {
    const FailureAction action = failure_action_of(pod, job);
    progress.failed = bounded_count(int64_t{progress.failed} + action.counts);
    const auto& limit = job.spec.backoffLimitPerIndex;
    const bool past_limit = action.counts && limit && number_in(pod, failures_annotation) >= *limit;
    if (limit && index && (action.fails_index || past_limit)) progress.failed_indexes.add(*index);
  }
}

// Orders failed pods of one index.
std::pair<int64_t, WallTime> age_of(const core::Pod& pod) {
  return {
      int64_t{number_in(pod, failures_annotation)} + number_in(pod, ignored_failures_annotation),
      finished_at(pod)};
}

void find_pods_to_replace(const batch::Job& job, const JobPods& pods, JobProgress& progress) {
  IndexSet settled = progress.succeeded_indexes;
  settled.add(progress.failed_indexes);
  for (const auto& pod : progress.active)
    if (const auto index = index_of(*pod, job)) settled.add(*index);
  for (const auto& pod : pods) {
    const auto index = index_of(*pod, job);
    if (!index || !is_tracked(*pod) || !counts_as_failed(*pod, job) || settled.contains(*index))
      continue;
    auto& newest = progress.to_replace[*index];
    if (!newest || age_of(*newest) <= age_of(*pod)) newest = pod;
  }
}

int64_t total_restarts(const core::Pod& pod) {
  int64_t restarts = 0;
  for (const auto& container : pod.status.initContainerStatuses) restarts += container.restartCount;
  for (const auto& container : pod.status.containerStatuses) restarts += container.restartCount;
  return restarts;
}

bool past_back_off_limit(const batch::Job& job, const JobPods& pods, const JobProgress& progress) {
  const int32_t limit = job.spec.backoffLimit.value_or(0);
  if (progress.failed > limit) return true;
  if (job.spec.template_.spec.restartPolicy != "OnFailure") return false;
  int64_t restarts = 0;
  for (const auto& pod : pods)
    if (!is_finished(*pod)) restarts += total_restarts(*pod);
  return restarts >= std::max(limit, 1);
}

Verdict failure(std::string reason, std::string message) {
  return {false, std::move(reason), std::move(message)};
}

std::optional<Verdict> verdict_on_indexes(const batch::Job& job, const JobProgress& progress) {
  const int64_t failed = progress.failed_indexes.size();
  const int32_t succeeded = progress.succeeded_indexes.size();
  if (job.spec.maxFailedIndexes && failed > *job.spec.maxFailedIndexes)
    return failure("MaxFailedIndexesExceeded",
                   "Job has exceeded the specified maximal number of failed indexes");
  if (failed > 0 && failed + succeeded >= job.spec.completions.value_or(0))
    return failure("FailedIndexes", "Job has failed indexes");
  if (const auto rule = met_success_rule(job, progress.succeeded_indexes))
    return Verdict{true, "SuccessPolicy", "Matched rules at index " + std::to_string(*rule)};
  return std::nullopt;
}

}  // namespace

JobProgress progress_of(const batch::Job& job, const JobPods& pods) {
  JobProgress progress;
  const int32_t completions = job.spec.completions.value_or(0);
  progress.succeeded = job.status.succeeded;
  progress.failed = job.status.failed;
  if (is_indexed(job)) {
    progress.succeeded_indexes = IndexSet::parse(job.status.completedIndexes, completions);
    progress.failed_indexes = IndexSet::parse(job.status.failedIndexes.value_or(""), completions);
  }
  for (const auto& pod : pods) {
    if (is_active(*pod)) progress.active.push_back(pod);
    if (is_terminating(pod->metadata) && !is_finished(*pod)) progress.terminating.push_back(pod);
    if (is_tracked(*pod)) add_result(job, *pod, progress);
  }
  if (is_indexed(job)) progress.succeeded = progress.succeeded_indexes.size();
  SHOAL_INVARIANT(!is_indexed(job) || progress.succeeded <= completions,
                  "each index succeeds at most once");
  if (job.spec.backoffLimitPerIndex) find_pods_to_replace(job, pods, progress);
  return progress;
}

std::optional<Verdict> verdict_on(const batch::Job& job, const JobPods& pods,
                                  const JobProgress& progress, bool past_deadline) {
  if (const auto* met = true_condition(job, "SuccessCriteriaMet"))
    return Verdict{true, met->reason, met->message};
  if (const auto* target = true_condition(job, "FailureTarget"))
    return failure(target->reason, target->message);
  if (job.spec.podFailurePolicy) {
    for (const auto& pod : pods) {
      if (!counts_as_failed(*pod, job)) continue;
      if (auto action = failure_action_of(*pod, job); !action.fails_job.empty())
        return failure("PodFailurePolicy", std::move(action.fails_job));
    }
  }
  if (past_back_off_limit(job, pods, progress))
    return failure("BackoffLimitExceeded", "Job has reached the specified backoff limit");
  if (past_deadline)
    return failure("DeadlineExceeded", "Job was active longer than specified deadline");
  return is_indexed(job) ? verdict_on_indexes(job, progress) : std::nullopt;
}

std::optional<Verdict> verdict_on_completions(const batch::Job& job, const JobProgress& progress,
                                              size_t active) {
  const int32_t wanted = job.spec.completions.value_or(1);
  if (active > 0 || progress.succeeded < wanted) return std::nullopt;
  return Verdict{true, "CompletionsReached", "Reached expected number of succeeded pods"};
}

}  // namespace shoal::controllers
