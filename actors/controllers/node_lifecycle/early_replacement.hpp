#pragma once
// Decides which pods of a failed node may get a replacement while they still exist. The replacement
// can be undone if the node returns, so it need not wait for their toleration. Pure.
//
// Such a pod belongs to a ReplicaSet or a ReplicationController, may run next to its replacement,
// and seems to fit on another node. If it does not, its replacement stays Pending: the scheduler
// preempts nothing for it (actors/scheduler/early_replacements.hpp).

#include <map>
#include <vector>

#include "schema/kinds/core/pod.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

// The value "false" on a pod, its ReplicaSet or its Deployment turns early replacement off.
inline constexpr std::string_view early_replacement_annotation = "shoal.dev/early-replacement";

// Maps the uid of a pod to the tolerations of its template, without those that admission adds.
using ReplaceablePods = std::map<Uid, std::vector<core::Toleration>>;

// `pods` are those of one node. The result omits pods that are being replaced already.
ReplaceablePods replaceable_pods(const objects::View& view,
                                 const std::vector<objects::Typed<core::Pod>>& pods);

}  // namespace shoal::controllers
