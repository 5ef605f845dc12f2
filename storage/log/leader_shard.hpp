#pragma once
// The work that only the Raft leader does is fenced like that of a controller: it is a shard with
// an epoch. This epoch is not stored. It is the term of the entry that is being applied. Pure.

#include "storage/log/transaction.hpp"

namespace shoal::log {

inline constexpr std::string_view leader_shard = "leader";

// Holds only in an entry that the leader of this term has appended. If the transaction is sent
// again after a failover, it is refused.
inline Precondition in_term(Term term) {
  return precondition::AtShardEpoch{std::string(leader_shard), ShardEpoch{term.value}};
}

}  // namespace shoal::log
