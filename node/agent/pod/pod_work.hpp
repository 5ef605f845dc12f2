#pragma once
// The actors of a pod, its containers and its probes are one component that the pod can be
// quarantined for.

#include "node/agent/parts/node_parts.hpp"
#include "schema/base/work_mark.hpp"

namespace shoal::agent {

inline WorksOnObject work_on(const PodName& pod) {
  return {"agent", "/pods/" + pod.text()};
}

}  // namespace shoal::agent
