#pragma once
// The ports that Services can have on all nodes. This is the default range of Kubernetes.

#include <cstdint>

namespace shoal {

inline constexpr int32_t node_port_first = 30000, node_port_last = 32767;

}  // namespace shoal
