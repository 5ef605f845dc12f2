#include "actors/controllers/job/job_pod_changes.hpp"

#include <algorithm>
#include <utility>

#include "actors/controllers/framework/counts.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/base/backoff.hpp"

namespace shoal::controllers {
namespace {

Duration remaining(const core::Pod& failed, int32_t failures, const Inputs& inputs) {
  const Duration delay = exponential_backoff(job_delay_first, job_delay_max, failures);
  const WallTime since =
      inputs.times->began("failure of " + failed.metadata.uid, finished_at(failed));
  return std::clamp<Duration>(since + delay - inputs.now, Duration::zero(), delay);
}

// Whether the pod has failed by itself. Deleted pods are replaced at once.
bool has_failed(const core::Pod& pod) {
  return pod.status.phase == "Failed" && !is_terminating(pod.metadata);
}

}  // namespace

Duration replacement_delay(const JobPods& pods, const Inputs& inputs) {
  WallTime succeeded = WallTime::min();
  for (const auto& pod : pods)
    if (pod->status.phase == "Succeeded") succeeded = std::max(succeeded, finished_at(*pod));
  int32_t failures = 0;
  std::pair<WallTime, const core::Pod*> newest{WallTime::min(), nullptr};
  for (const auto& pod : pods) {
    if (!has_failed(*pod)) continue;
    const WallTime at = finished_at(*pod);
    if (at <= succeeded) continue;
    ++failures;
    if (!newest.second || at > newest.first) newest = {at, pod.value.get()};
  }
  return newest.second ? remaining(*newest.second, failures, inputs) : Duration::zero();
}

Duration replacement_delay(const core::Pod& failed, const Inputs& inputs) {
  if (!has_failed(failed)) return Duration::zero();
  const int32_t before = bounded_count(int64_t{number_in(failed, failures_annotation)} +
                                       number_in(failed, ignored_failures_annotation));
  return remaining(failed, std::min(before, 1000) + 1, inputs);
}

}  // namespace shoal::controllers
