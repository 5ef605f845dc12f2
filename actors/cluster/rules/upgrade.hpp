#pragma once
// Decides when the cluster's feature level (storage/log/level/feature_level.hpp) is raised. It is
// raised by one as soon as the programs of all members support the next level. Members that are
// down count as well, because they will return with their current program. A member that is lost
// permanently must be removed. An operator can hold the level, so that all programs can still be
// replaced with the previous version. Pure.

#include <optional>
#include <string>
#include <vector>

#include "actors/cluster/rules/member.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::cluster {

// While this object exists, the level is not raised.
inline constexpr std::string_view level_hold_key = "shoal.dev/levelholds/cluster";

// The cluster's level, and what prevents the next one.
struct LevelStatus {
  uint32_t level = log::level_first;
  bool held = false;
  bool known_to_any = false;        // the program of at least one member supports the next level
  std::vector<NodeName> waits_for;  // members whose programs do not support it, sorted by name
  // Members of the Raft group without a member record, whose programs are unknown.
  size_t strangers = 0;

  uint32_t next() const { return level + 1; }
  bool rises() const { return known_to_any && !held && waits_for.empty() && strangers == 0; }
};

// `group` contains all members of the Raft group.
LevelStatus level_status(const store::Snapshot& snapshot, const std::vector<MemberId>& group);
// The same for a caller that has decoded the members of `snapshot`.
LevelStatus level_status(const store::Snapshot& snapshot, const Members& members,
                         const std::vector<MemberId>& group);
// Describes the state in one sentence for an operator, including what to do.
std::string to_sentence(const LevelStatus& status);

// Returns the transaction that raises the level, or nothing if it must not be raised now. The
// transaction is refused if a member or the hold has changed in the meantime.
std::optional<log::Transaction> plan_raise(const store::Snapshot& snapshot,
                                           const std::vector<MemberId>& group);

// Transactions for an operator. hold_level() is refused (absent) if the level is already held, and
// let_level_rise() is refused (missing) if it is not.
log::Transaction hold_level();
log::Transaction let_level_rise();

}  // namespace shoal::cluster
