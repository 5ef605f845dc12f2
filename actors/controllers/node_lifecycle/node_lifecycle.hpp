#pragma once
// NodeLifecycleController updates the taints of a node according to its conditions, and deletes
// pods that must leave the node.
// - While a node is not ready, its pods are not ready, either. Their Ready condition is set to
//   False at once, so Services stop using them within milliseconds. A pod with a volume claim on
//   a dead node leaves its Services at once, too, but keeps its condition for a little longer.
// - Shortly after a node was declared dead or has become not ready, pods are replaced if they can
//   run next to their replacements (early_replacement.hpp). Their ReplicaSets carry this out.
// - On a stalled node, such pods get replacements at once if it has not started them. Other pods
//   that it has not started are deleted after their toleration, if their owner then replaces them.
// - A pod that does not tolerate a NoExecute taint, or whose toleration has expired, is deleted.
//   The toleration counts from the taint or from the pod's arrival, whichever is later. If the node
//   is alive, it stops the pod gracefully. If the node was declared dead, the pod object is deleted
//   at once, because the node's reports are refused anyway; its controller can then replace it.
// - The taints not-ready and unreachable delete no pods while there is no leader or most nodes are
//   not ready, and their timers start again afterwards. Nodes that fail together take turns
//   (node_health_summary.hpp). Timers outlast a move of the controller (eviction_timers.hpp).
// - A lease-bound pod on a dead or stalled node is deleted after its lease has expired. It does not
//   wait for other nodes, because it has been killed by then. A pod with a replicated volume is
//   treated alike: it may still run, but it loses the volume before its replacement gets that.
// - Any other pod of a StatefulSet may still be running there. It stays terminating until the node
//   returns or gets the taint node.kubernetes.io/out-of-service.
//
// Pods of deleted nodes are handled by pod_garbage. Pure.

#include <set>
#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/framework/node_health_summary.hpp"
#include "actors/controllers/node_lifecycle/early_replacement.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::controllers {

inline constexpr size_t node_pods_at_once_max = 256;  // pods that one plan writes

struct NodeLifecycleController {
  static constexpr std::string_view name = "node-lifecycle";
  using Primary = core::Node;
  struct Observed {
    objects::Typed<core::Node> node;
    // The node's pods, sorted. Empty if nothing about the node can affect them.
    std::vector<objects::Typed<core::Pod>> pods;
    std::shared_ptr<const NodeHealthSummary> health;  // set if the node is not ready and has pods
    ReplaceablePods replaceable;                      // empty if the node is ready and not stalled
    bool has_left = false;                            // the node is a former member of the cluster
    std::set<Uid> fenced_by_storage;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
