#pragma once
// PodGarbageController deletes pods that are bound to a node that does not exist. It checks all
// pods of a namespace at once. This also finds pods of nodes that were deleted while no node ran
// the controller. It also ends pods that were deleted before they got a node, and that finalizers
// keep. If a namespace has too many pods that have ended, it deletes the oldest ones. Pure.

#include <map>
#include <set>
#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/node_health_summary.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

// A node gets this time to register, as in Kubernetes. It counts from the creation of the pod, and
// from the deletion of the Node unless its machine has left the cluster or the pod is lease-bound.
inline constexpr Duration absent_node_grace = std::chrono::seconds(40);
// A member that has not registered again by then is probably dead, so its pods become unready.
inline constexpr Duration absent_member_ready_max = std::chrono::seconds(2);
inline constexpr size_t garbage_pods_at_once_max = 256;
// For each namespace. Kubernetes has this limit for the whole cluster, where the pods of one tenant
// displace those of another (--terminated-pod-gc-threshold).
inline constexpr size_t ended_pods_max = 12'500;

struct PodGarbageController {
  static constexpr std::string_view name = "pod-garbage-collector";
  using Primary = core::Namespace;
  struct Observed {
    // Pods without an existing node, at most as many as one plan deletes.
    std::vector<objects::Typed<core::Pod>> lost;
    // Outlines of the ended pods beyond ended_pods_max, at most as many as one plan deletes.
    std::vector<objects::Typed<core::Pod>> surplus = {};
    bool more = false;
    std::map<NodeName, Membership> absent_nodes = {};  // those of `lost`
    std::set<Uid> fenced_by_storage = {};              // these count as lease-bound
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
