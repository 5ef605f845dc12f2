#pragma once
// A pod that waits for a node, and the decision of the scheduler about it.

#include <memory>
#include <string>
#include <vector>

#include "actors/scheduler/model/cluster.hpp"
#include "actors/scheduler/model/explanation.hpp"

namespace shoal::scheduler {

// The reason of the condition PodScheduled while a pod has a node, but its claims are not bound.
inline constexpr std::string_view waiting_for_volumes_reason = "WaitingForVolumes";

// The node that a waiting pod is expected to get: status.nominatedNodeName.
struct Nomination {
  NodeName node;  // empty: none
  // True: the pod fits and waits for volumes; it counts like a pod on the node. False: it waits for
  // its victims to leave, and keeps only pods of the same or a lower priority from their place.
  bool for_volumes = false;
  bool operator==(const Nomination&) const = default;
};

struct PendingPod {
  std::string namespace_;
  std::string name;
  Uid uid;
  ClassPtr cls;
  int32_t priority = 0;
  int64_t created_unix_s = 0;
  bool never_preempts = false;
  Nomination nomination{};
  bool replaces_early = false;  // see early_replacements.hpp
};

// Why no node fits a pod. Shared by the pods of a batch that fail for the same reasons.
struct Diagnosis {
  std::string message;
  std::vector<NodeReasons> nodes;
};

struct Decision {
  NodeName node;                               // empty if the pod cannot be bound now
  std::shared_ptr<const Diagnosis> diagnosis;  // null if it can
  Nomination nomination{};
  std::vector<std::string> victims{};  // pods to delete, by pod_key()
  std::vector<VolumeChoice> volumes{};
  std::vector<ClaimPtr> claims{};  // the pod's ResourceClaims, with their allocations
};

}  // namespace shoal::scheduler
