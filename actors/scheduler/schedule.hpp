#pragma once
// schedule() chooses a node for each pod of a batch. Pods are handled in the given order. Each
// chosen pod is added to the cluster as assumed before the next one is handled, so a batch never
// overcommits a node. Pure: the result depends on the cluster, the batch and the seed.

#include <memory>
#include <string>
#include <vector>

#include "actors/scheduler/model/decision.hpp"

namespace shoal::scheduler {

struct Profiles;

struct Inputs {
  uint64_t seed = 0;  // chooses between nodes with equal scores
  size_t explained_nodes_max = 100;
  const Profiles* profiles = nullptr;  // null: the default profile for all pods
  // Each pod that does not fit requires a check of every node. The batch ends early after this many
  // such checks.
  size_t refusals_max = SIZE_MAX;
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
