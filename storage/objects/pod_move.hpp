#pragma once
// A move replaces a pod of a ReplicaSet without a gap: the new pod is available before the old one
// stops. The state of a move is a condition of the old pod. Evictions and `shoal rebalance` request
// moves, and so does the node lifecycle controller for the pods of a dead node. The ReplicaSet
// controller carries them out. Pure.

#include <algorithm>

#include "schema/base/time.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::objects {

inline constexpr std::string_view move_condition = "shoal.dev/Moving";
// The reason of a pod's Ready condition from the failure of its node until the node's next report.
inline constexpr std::string_view node_not_ready_reason = "NodeNotReady";

enum class Move : uint8_t {
  none,
  requested,  // the pod serves until its replacement is available
  replaced,   // the pod gets no new connections, and is about to be deleted
  node_lost,  // the pod's node is dead; the move is cancelled if the node reports the pod again
};

inline Move move_of(const core::Pod& pod) {
  for (const auto& condition : pod.status.conditions) {
    if (condition.type != move_condition || condition.status != "True") continue;
    if (condition.reason == "NodeLost") return Move::node_lost;
    return condition.reason == "Replaced" ? Move::replaced : Move::requested;
  }
  return Move::none;
}

inline void set_move(core::Pod& pod, Move move, WallTime now) {
  std::erase_if(pod.status.conditions, [](const auto& one) { return one.type == move_condition; });
  if (move == Move::none) return;
  auto& condition = pod.status.conditions.emplace_back();
  condition.type = move_condition;
  condition.status = "True";
  condition.reason = move == Move::node_lost  ? "NodeLost"
                     : move == Move::replaced ? "Replaced"
                                              : "Requested";
  condition.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(now));
}

}  // namespace shoal::objects
