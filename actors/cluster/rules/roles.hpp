#pragma once
// Decides which members are voters. The leader calls this after every change and makes at most one
// configuration change at a time. Raft itself ensures that each change is safe. Pure.
//
//   replicas           voters
//   1, 2               1 (the second node is a hot learner, because with two voters, the loss of
//                         either one would stop the cluster)
//   2 and a witness    3 (both and the witness; changed from 1 to 3 in one joint change)
//   3, 4               3 (changed from 1 to 3 in one joint change)
//   5 to 8             5
//   9                  7 (further nodes are workers, see worker_roles.hpp)
//
// A voter that is declared dead is replaced by a hot learner in one joint change. If there is none,
// it becomes a learner, as long as 3 voters remain. The cluster can therefore still write after
// several failures, if they happen one after the other.
//
// Zones: new replicas and voters are chosen from the zone that has the fewest, so that no zone
// contains a majority, if possible. When all members are healthy, uneven distributions that result
// from failures and joins are corrected by swapping one voter and one learner at a time
// (decide_spread). Each member without a zone counts as a zone of its own.

#include <optional>

#include "actors/cluster/rules/member.hpp"
#include "schema/base/time.hpp"
#include "storage/raft/raft.hpp"

namespace shoal::cluster {

inline constexpr size_t replicas_max = 9;
// A learner that is at most this far behind the leader's log can become a voter.
inline constexpr uint64_t hot_lag_entries = 1000;

size_t voters_wanted(size_t replicas);

// Returns the next configuration change, or nothing if none is needed. `status` is that of this
// member, which must be the leader.
std::optional<raft::ConfChange> decide_membership(const Members& members,
                                                  const raft::RaftStatus& status);

// Returns a swap that distributes the voters more evenly over zones, if the numbers of voters in
// two zones differ by at least two. Returns nothing while any member of the Raft group is dead,
// silent or behind, or while decide_membership() requires a change. The leader is never swapped.
// `status` is that of this member, which must be the leader.
std::optional<raft::ConfChange> decide_spread(const Members& members,
                                              const raft::RaftStatus& status);

// A swap is made only after it has been wanted for this long without a change. This avoids frequent
// swaps when members are unstable.
inline constexpr Duration spread_after = std::chrono::seconds(30);
class SpreadDelay {
 public:
  explicit SpreadDelay(Duration wait = spread_after) : wait_(wait) {}
  // Call this with the current decision. Returns it when it is due.
  std::optional<raft::ConfChange> due(std::optional<raft::ConfChange> wanted, MonoTime now);

 private:
  Duration wait_;
  std::optional<raft::ConfChange> wanted_;
  MonoTime since_{};
};

// Whether no change is needed until the members change: all replicas are in the Raft group, the
// number of voters is as wanted, and no voter is dead.
bool settled(const Members& members, const raft::RaftStatus& status);

}  // namespace shoal::cluster
