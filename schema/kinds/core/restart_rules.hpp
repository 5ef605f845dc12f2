#pragma once
// Decides whether a container restarts. Nodes and the validation of a pod's status must agree on
// this, or the API would refuse the status of a restarted container. Pure.

#include <algorithm>

#include "schema/kinds/core/pod.hpp"

namespace shoal {

// The first matching rule decides, then the container's policy, then that of the pod.
inline bool restarts_after(const core::PodSpec& pod, const core::Container& container,
                           int32_t exit_code) {
  for (const auto& rule : container.restartPolicyRules) {
    if (rule.action != "Restart" || !rule.exitCodes) continue;
    const bool listed = std::ranges::count(rule.exitCodes->values, exit_code) > 0;
    if (listed == (rule.exitCodes->operator_ == "In")) return true;
  }
  const std::string policy = container.restartPolicy.value_or(pod.restartPolicy);
  return policy == "OnFailure" ? exit_code != 0 : policy != "Never";
}

}  // namespace shoal
