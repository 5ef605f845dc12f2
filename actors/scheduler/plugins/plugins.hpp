#pragma once
// All filters, scores and relations. Each is defined in the file with its name. Pure.

#include "actors/scheduler/model/decision.hpp"
#include "actors/scheduler/model/plugin.hpp"

namespace shoal::scheduler {

Verdict node_unschedulable(const PodClass& pod, const NodeState& node);
Verdict taint_toleration(const PodClass& pod, const NodeState& node);
int64_t taint_toleration_score(const PodClass& pod, const NodeState& node);
Verdict node_affinity(const PodClass& pod, const NodeState& node);
int64_t node_affinity_score(const PodClass& pod, const NodeState& node);
Verdict node_ports(const PodClass& pod, const NodeState& node);
Verdict node_resources_fit(const PodClass& pod, const NodeState& node);
int64_t balanced_allocation_score(const PodClass& pod, const NodeState& node);
std::unique_ptr<Relation> pod_topology_spread(const Cluster& cluster, const PodClass& pod);
std::unique_ptr<Relation> inter_pod_affinity(const Cluster& cluster, const PodClass& pod);
std::unique_ptr<Relation> image_architecture(const Cluster& cluster, const PodClass& pod);
std::unique_ptr<Relation> image_locality(const Cluster& cluster, const PodClass& pod);
std::unique_ptr<Relation> volume_restrictions(const Cluster& cluster, const PodClass& pod);
std::unique_ptr<Relation> node_volume_limits(const Cluster& cluster, const PodClass& pod);
std::unique_ptr<Relation> volume_zone(const Cluster& cluster, const PodClass& pod);
std::unique_ptr<Relation> volume_binding(const Cluster& cluster, const PodClass& pod);
std::optional<std::string> unusable_resource_claim(const Cluster& cluster, const PodClass& pod);
std::unique_ptr<Relation> dynamic_resources(const Cluster& cluster, const PodClass& pod);
// Allocates and reserves the pod's claims on a node that fits. Relations of pods with
// ResourceClaims are invalid afterwards.
std::vector<ClaimPtr> assume_devices(Inventory& inventory, const PendingPod& pod,
                                     const NodeState& node);

// The score of NodeResourcesFit: the weighted mean of the shares of resources that would be free
// (LeastAllocated) or in use (MostAllocated).
struct AllocationScore {
  bool most_allocated = false;
  int64_t cpu_weight = 1, memory_weight = 1, ephemeral_weight = 0;
  api::StringMap<int64_t> other_weights;
  int64_t operator()(const PodClass& pod, const NodeState& node) const;
};

// The precondition of VolumeBinding: each claim is bound or waits for its first consumer.
std::optional<std::string> unusable_claim(const Cluster& cluster, const PodClass& pod);

struct VolumePlan {
  std::vector<std::string> unbound;   // names of the claims that the pod must wait for
  std::vector<VolumeChoice> choices;  // for those of them that had no volume or node yet
};
// The pod must have passed VolumeBinding on this node.
VolumePlan plan_volumes(const Cluster& cluster, const PodClass& pod, const NodeState& node);

}  // namespace shoal::scheduler
