#pragma once
// Decides which pods a ReplicaSet deletes first when it is scaled down, in the same order as
// Kubernetes. Pure.

#include <vector>

#include "schema/base/time.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/model/api/string_map.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

// Sorts the pods that should be deleted first to the front. These come first, in this order of
// criteria: pods without a node; pending, then unknown, then running pods; pods that are not ready;
// pods with a lower deletion cost (annotation controller.kubernetes.io/pod-deletion-cost); pods on
// nodes with more related pods; pods that became ready more recently, compared by powers of two;
// pods with more restarts; younger pods, compared by powers of two; and finally by uid.
void sort_for_deletion(std::vector<objects::Typed<core::Pod>>& pods,
                       const api::StringMap<int32_t>& related_on_node, WallTime now);

}  // namespace shoal::controllers
