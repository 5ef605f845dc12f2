#pragma once
// Compares the positions of replicas, and decides what to do with a *held* replica, which has
// stopped applying entries because the next one crashes it (docs/how-to/operations.md, "An entry
// that kills"). Pure.

#include <optional>
#include <vector>

#include "schema/base/ids.hpp"
#include "schema/base/status.hpp"
#include "storage/raft/types.hpp"

namespace shoal::cluster {

// The position of a member that has answered, or of this node.
struct ReplicaPosition {
  NodeName node;
  MemberId member;
  LogIndex applied;
  LogIndex held_at;      // the entry before which it is held; 0: not held
  bool witness = false;  // has no state, so it only counts for a quorum
  bool skips = false;    // the entry in question; `applied` passes it as if it were applied
};

// Whether the cluster has decided to skip the entry in question. A replica that is still held will
// then find that decision in its log.
bool is_skipped(const std::vector<ReplicaPosition>& reachable);

struct HeldDecision {
  // The first member, by name, that has applied the entry. This replica can be rebuilt from its
  // state.
  std::optional<NodeName> applied_by;
  // Rebuild this replica now. This deletes its log, so replicas are rebuilt one after the other, by
  // name, and only while the other members that answer are a quorum.
  bool rebuild = false;
  // Reads are allowed. This replica has applied all earlier entries. A quorum is held before the
  // same entry, so no later change can have been acknowledged, except by a member that does not
  // answer now.
  bool readable = false;
};
// `self` was held when it asked, and must be contained in `reachable`. The entry in question is
// that before which it was held. `group` is the configuration in its log.
HeldDecision decide_held(const NodeName& self, const std::vector<ReplicaPosition>& reachable,
                         const raft::Membership& group);

// Returns ok if the cluster may skip this entry, otherwise the reason. All replicas that answer
// must be held before it, because a replica that applied the entry would have a different state and
// need a rebuild.
Status may_skip(LogIndex index, const std::vector<ReplicaPosition>& reachable);

}  // namespace shoal::cluster
