#pragma once
// For quarantine, the actors of a pod, of its containers and of its probes count as one component.

#include "node/agent/parts/node_parts.hpp"
#include "schema/base/work_mark.hpp"

namespace shoal::agent {

inline WorksOnObject work_on(const PodName& pod) {
  return {"agent", "/pods/" + pod.text()};
}

}  // namespace shoal::agent
