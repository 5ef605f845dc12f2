#pragma once
// The runtime of a node. It determines which fields of a pod take effect (pod_fields.hpp).

namespace shoal {

enum class PodRuntime : char { none, process, cri };

}  // namespace shoal
