#pragma once
// Decides which member sends a snapshot to a member that needs one. The applied state of any
// replica is a valid snapshot. A follower that is close to the leader's log is preferred, so that
// the leader can concentrate on writes; learners are preferred to voters. Pure.

#include <optional>
#include <set>

#include "actors/cluster/rules/member.hpp"
#include "storage/raft/raft.hpp"

namespace shoal::cluster {

// How many entries such a follower may be behind the leader's log. The closer it is, the fewer
// entries must be sent after the snapshot.
inline constexpr uint64_t source_lag_max = 1000;
// Members to try before the leader sends the snapshot itself.
inline constexpr size_t delegates_max = 2;

struct SourceCriteria {
  MemberId receiver;
  std::set<MemberId> reached;  // members with a working control link
  std::set<MemberId> sending;  // members that are already sending a snapshot for this leader
  std::set<MemberId> tried;    // members already tried for this snapshot
};

// Returns nothing if the leader should send the snapshot itself. `status` is that of the leader.
std::optional<MemberId> choose_source(const raft::RaftStatus& status, const Members& members,
                                      const SourceCriteria& criteria);

}  // namespace shoal::cluster
