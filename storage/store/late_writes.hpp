#pragma once
// A transaction is late if it names an epoch of a shard, or a term of the leader, that is not the
// current one: its writer has been deposed. The precondition AtShardEpoch refuses it. The store
// audits that rule separately, and counts the late transactions that it has committed nevertheless.
// The count is replicated, so that it survives restarts. Chaos runs read it. Pure.

#include "storage/log/transaction.hpp"
#include "storage/store/record_entry.hpp"

namespace shoal::store {

inline constexpr std::string_view late_commits_counter = "late-commits";

// `records` is the state before the transaction, and `term` is that of its entry.
bool is_late(const log::Transaction& transaction, const RecordTree& records, Term term);

}  // namespace shoal::store
