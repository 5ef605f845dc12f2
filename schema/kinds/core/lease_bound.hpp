#pragma once
// The rules for lease-bound pods that nodes and controllers share
// (docs/reference/lease-bound-pods.md). Pure.

#include <chrono>

#include "schema/kinds/core/pod.hpp"

namespace shoal::core {

inline constexpr std::string_view lease_bound_annotation = "shoal.dev/lease-bound";
// While the pod's Ready condition has this reason, its node does not renew its lease.
inline constexpr std::string_view lease_suspended_reason = "NodeLost";

// A lease lasts this long from the moment at which the node asked for it.
inline constexpr std::chrono::seconds pod_lease_duration{5};
// Controllers wait this much longer. It covers clock rates that differ by 1%, the interval at which
// the guard checks leases, and the time that the kernel needs to end the processes.
inline constexpr std::chrono::seconds pod_lease_margin{1};

inline bool is_lease_bound(const Pod& pod) {
  const auto* value = pod.metadata.annotations.get(lease_bound_annotation);
  return value && *value == "true";
}

inline bool is_lease_suspended(const Pod& pod) {
  for (const auto& condition : pod.status.conditions)
    if (condition.type == "Ready") return condition.reason == lease_suspended_reason;
  return false;
}

// A pod that has ended or was deleted without a grace period may have been replaced already.
inline bool is_lease_renewable(const Pod& pod) {
  return is_lease_bound(pod) && !is_lease_suspended(pod) &&
         pod.metadata.deletionGracePeriodSeconds != 0 && pod.status.phase != "Failed" &&
         pod.status.phase != "Succeeded";
}

}  // namespace shoal::core
