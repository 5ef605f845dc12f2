#pragma once
// Store::Machine: the data of a Store and the steps of apply(). Pure, except for the mutex that
// protects the published state.

#include <atomic>
#include <map>
#include <set>

#include "schema/base/mutex.hpp"
#include "storage/store/origins.hpp"
#include "storage/store/record_entry.hpp"
#include "storage/store/shared_bases.hpp"
#include "storage/store/snapshot_state.hpp"
#include "storage/store/staged_transaction.hpp"
#include "storage/store/store.hpp"

namespace shoal::store {

struct Store::Machine {
  // Written only by the applier's thread.
  SnapshotState state;
  Registers registers;
  Origins origins;
  SharedBases bases;
  std::set<LogIndex> skipped;  // skip records that were found ahead of time or applied
  // Skip records that were found ahead of time and whose entry is not reached yet.
  std::set<LogIndex> to_skip;
  WatchWindow window;
  std::vector<HistoryEntry> unseen;  // changes that enter the window when readers can see them
  uint64_t edits = 1;                // one number for each published state

  std::atomic<LogIndex> applied_index{};  // a copy of state.applied, for other threads
  mutable Mutex mutex;
  std::shared_ptr<const SnapshotState> published GUARDED_BY(mutex) =
      std::make_shared<const SnapshotState>();

  ~Machine() { clear(); }
  Edit edit() const { return {edits, *state.reclaim_epoch}; }
  void clear();  // clears the trees
  // Restores a stored record other than an outcome, and the state that is derived from it.
  void load_record(const std::string& key, const std::string& value);
  void apply_entry(const Bytes& bytes, Applied& applied);
  void begin_cluster_epoch(ClusterEpoch epoch, Applied& applied);
  TransactionOutcome apply_transaction(const Bytes& bytes, Applied& applied);
  Outcome attempt(const log::Transaction& transaction, Applied& applied);
  void commit(const log::Transaction& transaction, StagedTransaction& staged, Outcome& outcome,
              Applied& applied);
  void change(const std::string& key, const ObjectPtr& before, ObjectPtr after, Revision revision,
              Applied& applied);
  ObjectPtr object(std::string_view key) const;
  void finish(Applied& applied, Visibility visibility);
  void publish();
};

}  // namespace shoal::store
