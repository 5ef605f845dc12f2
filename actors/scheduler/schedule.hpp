#pragma once
// schedule() chooses a node for each pod of a batch. Pods are handled in the given order. Each
// chosen pod is added to the cluster as assumed before the next one is handled, so a batch never
// overcommits a node. Pure: the result depends on the cluster, the batch and the seed.

#include <memory>
#include <string>
#include <vector>

#include "actors/scheduler/cluster.hpp"
#include "actors/scheduler/explanation.hpp"

namespace shoal::scheduler {

struct Profiles;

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

struct Inputs {
  uint64_t seed = 0;  // chooses between nodes with equal scores
  size_t explained_nodes_max = 100;
  const Profiles* profiles = nullptr;  // null: the default profile for all pods
  // A failure needs a look at every node. The batch ends early when failures have needed this many.
  size_t refusals_max = SIZE_MAX;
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

// Returns one decision for each pod, in the same order; fewer if Inputs::refusals_max or
// batch_steps_max is reached. A batch with a pod of a group must contain only pods of that group.
std::vector<Decision> schedule(Cluster& cluster, const std::vector<PendingPod>& batch,
                               const Inputs& inputs);

// Returns how many fitting nodes are collected before the best of them is chosen: all in clusters
// of up to 100 nodes, then a share that decreases with the size of the cluster, unless
// `percent` sets it.
size_t nodes_to_find(size_t nodes, size_t percent = 0);

}  // namespace shoal::scheduler
