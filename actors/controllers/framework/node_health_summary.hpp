#pragma once
// NodeHealthSummary counts the nodes that are not ready, and derives the limits for evictions from
// them. They follow those of Kubernetes' node lifecycle controller. Get it with View::derived().
// Pure.
//
// The Nodes of former members do not count. They never return, and after a restore they are usually
// the majority, which would stop all evictions permanently.

#include <string>
#include <vector>

#include "actors/cluster/rules/member.hpp"
#include "schema/base/time.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

inline constexpr std::string_view not_ready_taint = "node.kubernetes.io/not-ready";
inline constexpr std::string_view unreachable_taint = "node.kubernetes.io/unreachable";

// The time between the evictions from two nodes, like Kubernetes' --node-eviction-rate of 0.1.
inline constexpr Duration node_eviction_gap = std::chrono::seconds(10);
// A change of one node does not cause a reconcile of the others, so they check this often.
inline constexpr Duration check_other_nodes_every = std::chrono::seconds(5);

// Whether a machine with the name of a Node belongs to the cluster.
enum class Membership : uint8_t { none, current, former };
Membership membership_of(const store::Snapshot& state, const std::string& node);

struct NodeHealthSummary {
  static constexpr std::string_view sources[] = {"/nodes/", cluster::members_prefix};
  static NodeHealthSummary derive(const objects::View& view);

  struct Unhealthy {
    std::string name;
    WallTime tainted = WallTime::max();  // max: it has no taint yet
  };
  size_t nodes = 0;
  std::vector<Unhealthy> unhealthy;  // Ready is False or Unknown

  // If this is true, nothing is evicted. The likely cause is the network or a bad configuration,
  // and the other nodes could not take the pods.
  bool most_are_unhealthy() const { return 2 * unhealthy.size() > nodes; }
  // Returns how long evictions from this node wait for nodes that failed earlier.
  // `since` is when the timer of its taint began. If that was long after the taint, all timers were
  // restarted together, and the nodes count as having failed at that time.
  Duration eviction_delay(const std::string& node, WallTime since) const;
};

}  // namespace shoal::controllers
