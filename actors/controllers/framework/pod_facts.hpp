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
// Call this once in each look before available_at(), also if there are no pods. The first look that
// has a min_ready_s believes the timestamps of the pods, because no earlier look has timed them.
void follow_readiness(int32_t min_ready_s, FactTimes& times);
// When a ready pod has been ready for min_ready_s seconds; not_ready when it is not ready.
inline constexpr WallTime not_ready = WallTime::max();
WallTime available_at(const core::Pod& pod, int32_t min_ready_s, FactTimes& times);

// The name of the claim behind a volume of a pod; empty if there is none.
std::string claim_of(const core::Pod& pod, const core::Volume& volume);

}  // namespace shoal::controllers
