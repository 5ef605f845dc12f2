#pragma once
// The scheduler as a component that objects can be quarantined for. It treats them as absent.

#include "actors/scheduler/model/decision.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::scheduler {

inline constexpr const char* scheduler_component = "scheduler";

// Without a claim, it is unknown which devices are free, so none are allocated.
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

}  // namespace shoal::scheduler
