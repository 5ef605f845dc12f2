#include "actors/controllers/job/job_pod_changes.hpp"

#include <algorithm>

#include "actors/controllers/framework/counts.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/slow_start.hpp"
#include "actors/controllers/job/job_progress.hpp"
#include "actors/controllers/replicaset/deletion_order.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::controllers {
namespace {

constexpr size_t generated_prefix_max = 58;

int32_t wanted_active(const batch::Job& job, const JobProgress& progress) {
  if (job.spec.suspend.value_or(false)) return 0;
  const int32_t parallelism = job.spec.parallelism.value_or(1);
  if (job.spec.completions)
    return std::clamp(*job.spec.completions - progress.succeeded, 0, parallelism);
  // After the first success, the running pods may finish, and no new ones are needed.
  return progress.succeeded > 0 ? static_cast<int32_t>(progress.active.size()) : parallelism;
}

bool has_wrong_indexes(const batch::Job& job, const JobPods& active) {
  if (!is_indexed(job)) return false;
  IndexSet seen;
  for (const auto& pod : active)
    if (const auto index = index_of(*pod, job)) seen.add(*index);
  return static_cast<size_t>(seen.size()) < active.size();
}

// Returns the pods that are not needed: those without a valid index or with one that another pod
// has, and then as many others as there are too many.
JobPods surplus(const batch::Job& job, const JobProgress& progress, int32_t wanted, WallTime now) {
  JobPods sorted = progress.active;
  const size_t kept_max = static_cast<size_t>(wanted);
  if (sorted.size() <= kept_max && !has_wrong_indexes(job, sorted)) return {};
  sort_for_deletion(sorted, {}, now);
  if (!is_indexed(job)) {
    sorted.resize(sorted.size() - kept_max);
    return sorted;
  }
  IndexSet kept_indexes;
  JobPods kept, unneeded;
  // If several pods have the same index, the last one in the order of deletion is kept.
  for (auto pod = sorted.rbegin(); pod != sorted.rend(); ++pod) {
    const auto index = index_of(**pod, job);
    const bool needed = index && !kept_indexes.contains(*index);
    if (needed) kept_indexes.add(*index);
    (needed ? kept : unneeded).push_back(*pod);
  }
  for (; kept.size() > kept_max; kept.pop_back()) unneeded.push_back(kept.back());
  return unneeded;
}

std::vector<int32_t> pending_indexes(const batch::Job& job, const JobProgress& progress,
                                     size_t count) {
  IndexSet taken = progress.succeeded_indexes;
  taken.add(progress.failed_indexes);
  for (const auto& pod : progress.active)
    if (const auto index = index_of(*pod, job)) taken.add(*index);
  if (replaces_only_stopped_pods(job))
    for (const auto& pod : progress.terminating)
      if (const auto index = index_of(*pod, job)) taken.add(*index);
  std::vector<int32_t> pending;
  const int32_t completions = job.spec.completions.value_or(0);
  for (int32_t index = taken.first_missing(0); index < completions && pending.size() < count;
       index = taken.first_missing(index + 1))
    pending.push_back(index);
  return pending;
}

// Containers find the index of their pod in an environment variable.
void add_index_variable(std::vector<core::Container>& containers) {
  constexpr std::string_view name = "JOB_COMPLETION_INDEX";
  for (auto& container : containers) {
    if (std::ranges::any_of(container.env, [&](const auto& each) { return each.name == name; }))
      continue;
    auto& variable = container.env.emplace_back();
    variable.name = name;
    auto& field = variable.valueFrom.emplace().fieldRef.emplace();
    field.fieldPath = "metadata.labels['" + std::string(index_annotation) + "']";
  }
}

void count_failures(const batch::Job& job, const JobProgress& progress, int32_t index,
                    core::Pod& pod) {
  int64_t failures = 0, ignored = 0;
  if (const auto found = progress.to_replace.find(index); found != progress.to_replace.end()) {
    const core::Pod& failed = *found->second;
    failures = number_in(failed, failures_annotation);
    ignored = number_in(failed, ignored_failures_annotation);
    ++(failure_action_of(failed, job).counts ? failures : ignored);
  }
  auto& annotations = pod.metadata.annotations;
  annotations[std::string(failures_annotation)] = std::to_string(bounded_count(failures));
  if (ignored > 0)
    annotations[std::string(ignored_failures_annotation)] = std::to_string(bounded_count(ignored));
}

core::Pod new_pod(const batch::Job& job) {
  const auto& kind = objects::View::kind_of<batch::Job>();
  core::Pod pod = pod_from(job.spec.template_, job.metadata.namespace_,
                           controller_reference(kind, job.metadata));
  if (!is_tracked(pod)) pod.metadata.finalizers.emplace_back(tracking_finalizer);
  return pod;
}

core::Pod new_indexed_pod(const batch::Job& job, const JobProgress& progress, int32_t index) {
  SHOAL_INVARIANT(index >= 0 && index < job.spec.completions.value_or(0),
                  "a pod has a valid index");
  SHOAL_INVARIANT(
      !progress.succeeded_indexes.contains(index) && !progress.failed_indexes.contains(index),
      "a finished index does not run again");
  core::Pod pod = new_pod(job);
  const std::string number = std::to_string(index);
  pod.metadata.annotations[std::string(index_annotation)] = number;
  pod.metadata.labels[std::string(index_annotation)] = number;
  pod.spec.hostname = job.metadata.name + "-" + number;
  add_index_variable(pod.spec.initContainers);
  add_index_variable(pod.spec.containers);
  if (job.spec.backoffLimitPerIndex) count_failures(job, progress, index, pod);
  return pod;
}

// The index always remains a part of the name.
std::string indexed_prefix(const std::string& job, int32_t index) {
  const std::string end = "-" + std::to_string(index) + "-";
  return job.substr(0, generated_prefix_max - end.size()) + end;
}

void create_indexed(const batch::Job& job, const JobProgress& progress, size_t missing,
                    const Inputs& inputs, JobPodChanges& changes) {
  std::set<int32_t> waiting;
  for (const auto& [index, failed] : progress.to_replace) {
    const Duration delay = replacement_delay(*failed, inputs);
    if (delay == Duration::zero()) continue;
    waiting.insert(index);
    changes.wait = std::min(changes.wait.value_or(delay), delay);
  }
  Random random(inputs.seed);
  std::set<std::string> taken;
  for (const int32_t index : pending_indexes(job, progress, missing)) {
    if (waiting.contains(index)) continue;
    changes.created.push_back(new_indexed_pod(job, progress, index));
    generate_name(changes.created.back(), indexed_prefix(job.metadata.name, index), random, taken);
  }
}

}  // namespace

JobPodChanges pod_changes(const batch::Job& job, const JobPods& pods, const JobProgress& progress,
                          const Inputs& inputs) {
  JobPodChanges changes;
  const int32_t wanted = wanted_active(job, progress);
  changes.stopped = surplus(job, progress, wanted, inputs.now);
  if (!changes.stopped.empty()) return changes;
  int64_t missing = int64_t{wanted} - int64_t(progress.active.size());
  if (replaces_only_stopped_pods(job)) missing -= int64_t(progress.terminating.size());
  if (missing <= 0) return changes;
  if (!job.spec.backoffLimitPerIndex) {
    const Duration delay = replacement_delay(pods, inputs);
    if (delay > Duration::zero()) {
      changes.wait = delay;
      return changes;
    }
  }
  const size_t count = std::min(
      {size_t(missing), job_pods_at_once_max, new_pods_max(job.spec.template_, progress.active)});
  SHOAL_INVARIANT(progress.active.size() + count <= size_t(job.spec.parallelism.value_or(1)),
                  "new pods do not exceed the parallelism");
  if (is_indexed(job)) {
    create_indexed(job, progress, count, inputs, changes);
    return changes;
  }
  Random random(inputs.seed);
  std::set<std::string> taken;
  for (size_t i = 0; i < count; ++i) {
    changes.created.push_back(new_pod(job));
    generate_name(changes.created.back(), job.metadata.name + "-", random, taken);
  }
  return changes;
}

}  // namespace shoal::controllers
