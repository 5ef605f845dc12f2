#pragma once
// Limits how many pods a controller creates or deletes in one reconcile. After refusals it starts
// slowly: at most twice as many as were committed last time, and at least one. A template that
// admission always refuses therefore costs one attempt each time. Pure.

#include <algorithm>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/common/size_limits.hpp"

namespace shoal::controllers {

inline constexpr size_t pods_burst_max = 500;

inline size_t pods_at_once_max(const LastPlan& last) {
  if (last.refused == 0) return pods_burst_max;
  return std::clamp<size_t>(2 * size_t{last.committed}, 1, pods_burst_max);
}

// The answer of Backpressure (backpressure.hpp) for one reconcile.
struct PodAllowance {
  uint32_t pods_max = 0;
  uint32_t asked = 0;  // the number of pods that the controller creates, or would have created
};

// Call this once in a reconcile, after all other checks. If it returns false, the controller must
// create none of the pods. The workload is reconciled again when it has its turn.
inline bool may_create_pods(const Inputs& inputs, size_t pods) {
  if (!inputs.new_pods) return true;
  inputs.new_pods->asked = static_cast<uint32_t>(pods);
  return pods <= inputs.new_pods->pods_max;
}

// A workload of a few bytes can ask for billions of pods, and each pod is a copy of its template.
// A controller therefore waits while too many of its pods are pending, and creates fewer pods at
// once if they are large. The sizes are those in memory.
inline constexpr size_t pending_pods_max = 10'000;
inline constexpr size_t pending_pods_max_bytes = 64u << 20, created_at_once_max_bytes = 8u << 20;

// Returns how many pods a controller may create now. `spec` is that of the workload, or its
// template; `pods` are those that it owns.
template <class Spec, class Pods>
size_t new_pods_max(const Spec& spec, const Pods& pods) {
  const size_t bytes = footprint_of(Spec::descriptor(), &spec);
  const size_t allowed = std::clamp<size_t>(pending_pods_max_bytes / bytes, 2, pending_pods_max);
  const size_t pending = std::ranges::count_if(pods, [](const auto& pod) {
    return pod->status.phase == "Pending" && pod->metadata.deletionTimestamp.is_zero();
  });
  return std::min(allowed - std::min(allowed, pending),
                  std::max<size_t>(created_at_once_max_bytes / bytes, 1));
}

}  // namespace shoal::controllers
