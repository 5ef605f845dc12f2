#include "storage/store/late_writes.hpp"

namespace shoal::store {

bool is_late(const log::Transaction& transaction, const RecordTree& records, Term term) {
  for (const log::Precondition& precondition : transaction.preconditions) {
    const auto* fence = std::get_if<log::precondition::AtShardEpoch>(&precondition);
    if (!fence) continue;
    const auto* shard = find_record(records, record_key::shard, fence->shard);
    const uint64_t stored = shard ? shard->number : 0;
    if (fence->epoch.value != (fence->shard == log::leader_shard ? term.value : stored))
      return true;
  }
  return false;
}

}  // namespace shoal::store
