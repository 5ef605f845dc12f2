#pragma once
// The leader and the controllers prefer the zone that has a majority. Their writes then wait for no
// other zone, and the loss of another zone does not move them. Dead members count too, so a failure
// does not change the zone. Each member without a zone counts as a zone of its own. Pure.

#include <map>
#include <optional>
#include <vector>

#include "actors/cluster/rules/death.hpp"

namespace shoal::cluster {

// These return the zone with more than half of the voters, or of the replicas and witnesses. They
// return "" if there is none. Only the latter is the same on all nodes with the same members.
std::string zone_of_most_voters(const Members& members, const raft::Membership& group);
std::string zone_of_most_members(const Members& members);

// Returns those of shard_hosts() that are in the zone of most members, or all if none is.
std::vector<NodeName> controller_hosts(const Members& members);

// Returns the voters among `fit` that are in the zone of most voters, if the leader is not. Returns
// none while a live replica or witness does not hear another one, because the leader may be the
// only node that reaches all.
std::vector<NodeName> better_placed_voters(const Members& members, const ObservingLeader& leader,
                                           const Observations& seen, std::vector<NodeName> fit);

// ZoneHandover decides when a leader hands over to a better placed voter. That voter must have been
// one for `first_wait` without interruption. The wait doubles with each handover of this node, so
// leadership comes to rest even if something always drives it out of the zone again.
class ZoneHandover {
 public:
  static constexpr Duration first_wait = std::chrono::seconds(30);
  static constexpr Duration wait_max = std::chrono::minutes(16);
  static constexpr Duration forgotten_after = std::chrono::hours(1);  // without a handover

  // The leader calls this in each round. Returns the successor if it must hand over now.
  std::optional<NodeName> due(Term term, const std::vector<NodeName>& better, MonoTime now);

 private:
  Term term_;                           // in which `since_` was observed
  std::map<NodeName, MonoTime> since_;  // when each better placed voter became one
  Duration wait_ = first_wait;
  MonoTime handed_over_{};
};

}  // namespace shoal::cluster
