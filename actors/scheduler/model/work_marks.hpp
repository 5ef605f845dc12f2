#pragma once
// Marks the object that the scheduler works on, so that a crash quarantines it. The scheduler
// treats quarantined objects as absent.

#include "actors/scheduler/model/cluster.hpp"
#include "actors/scheduler/model/decision.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::scheduler {

inline constexpr const char* scheduler_component = "scheduler";

// While a ResourceClaim is quarantined, it is unknown which devices are free, so all ResourceSlices
// are skipped too.
inline bool is_skipped(const objects::Quarantine::Keys& quarantined, std::string_view key) {
  if (quarantined.contains(key)) return true;
  constexpr std::string_view claims = "resource.k8s.io/resourceclaims/";
  const auto claim = quarantined.lower_bound(claims);
  return claim != quarantined.end() && claim->starts_with(claims) &&
         key.starts_with("resource.k8s.io/resourceslices/");
}

inline WorkMark mark_pod(const PendingPod& pod) {
  return {scheduler_component, "/pods/" + pod.namespace_ + "/" + pod.name};
}

// While the terms of `other` are evaluated for a pod of another namespace, a failure counts against
// a pod of that class on `node`.
inline WorkMark mark_if_foreign(const Cluster& cluster, const PodClass& pod, const PodClass& other,
                                const NodeState& node) {
  if (other.namespace_ != pod.namespace_)
    for (const auto& [key, placed] : cluster.pods_on(node))
      if (placed->cls.get() == &other) return {scheduler_component, "/pods/" + std::string(key)};
  return WorkMark(nullptr);
}

inline WorkMark mark_if_foreign(const Cluster& cluster, const PodClass& pod,
                                const PlacedClass& other) {
  return mark_if_foreign(cluster, pod, *other.cls, *other.nodes.begin()->second.node);
}

}  // namespace shoal::scheduler
