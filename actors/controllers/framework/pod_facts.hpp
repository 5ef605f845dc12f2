#pragma once
// Facts about a pod that several controllers need, with the same meaning as in Kubernetes. Pure.

#include "actors/controllers/framework/fact_times.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

// Returns null if the pod has no condition of this type.
const core::PodCondition* condition_of(const core::Pod& pod, std::string_view type);

bool is_finished(const core::Pod& pod);  // Succeeded or Failed
// Neither finished nor being deleted. Only active pods count as replicas.
bool is_active(const core::Pod& pod);
bool is_ready(const core::Pod& pod);
bool has_run(const core::Pod& pod);         // at least one container was started
int32_t restarts_of(const core::Pod& pod);  // of all containers together
// Call this once in each reconcile before available_at(), also if there are no pods. The first
// reconcile with a min_ready_s trusts the timestamps of the pods, because none was timed before.
void follow_readiness(int32_t min_ready_s, FactTimes& times);
// available_at() returns when a pod will have been ready for min_ready_s seconds, or not_ready.
inline constexpr WallTime not_ready = WallTime::max();
WallTime available_at(const core::Pod& pod, int32_t min_ready_s, FactTimes& times);

// The name of the claim behind a volume of a pod; empty if there is none.
std::string claim_of(const core::Pod& pod, const core::Volume& volume);

}  // namespace shoal::controllers
