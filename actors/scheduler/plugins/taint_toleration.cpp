// Taints refuse pods that do not tolerate them. A node that is not ready has such a taint.

#include "actors/scheduler/model/match.hpp"
#include "actors/scheduler/plugins/plugins.hpp"

namespace shoal::scheduler {

Verdict taint_toleration(const PodClass& pod, const NodeState& node) {
  const auto* taint = untolerated_taint(pod, node.taints);
  if (!taint) return {};
  return Refusal{{"node(s) had untolerated taint(s)"},
                 false,
                 "taint {" + taint->key + ": " + taint->value + "}:" + taint->effect};
}

// Counts PreferNoSchedule taints that the pod does not tolerate; fewer are better.
int64_t taint_toleration_score(const PodClass& pod, const NodeState& node) {
  int64_t unwelcome = 0;
  for (const auto& taint : node.taints)
    unwelcome += taint.effect == "PreferNoSchedule" && !tolerates(pod.tolerations, taint);
  return unwelcome;
}

}  // namespace shoal::scheduler
