#pragma once
// Deletes pods because of a disruption, such as a lost node. The same write sets the pod's status,
// which the podFailurePolicy of a Job reads. The write is refused if the pod has changed. Pure.

#include <string_view>

#include "schema/base/time.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/plan.hpp"

namespace shoal::controllers {

// The reason and message of the condition DisruptionTarget. An empty reason sets no condition.
struct Disruption {
  std::string_view reason, message;
};
inline constexpr Disruption node_is_lost{"DeletionByPodGC", "The node of the pod does not answer"};

// Returns the Event for the unit that deletes the pod, with the words of Kubernetes' taint manager.
objects::Report eviction_report(const core::Pod& pod, std::string reason, std::string_view cause);

// Deletes the pod with its grace period.
objects::Operation remove_disrupted(core::Pod pod, Disruption disruption, WallTime now);
// Deletes the pod at once. It also gets the phase Failed, because no node will report its end.
objects::Operation remove_abandoned(core::Pod pod, Disruption disruption, WallTime now);
// Whether the pod has ended and is deleted, so that only its finalizers keep it.
bool awaits_only_finalizers(const core::Pod& pod);

}  // namespace shoal::controllers
