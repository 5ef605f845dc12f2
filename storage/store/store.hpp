#pragma once
// Store: the replicated state machine. apply() depends only on the state and the entry's bytes, so
// it has the same effect on every replica. It cannot fail: a transaction that is malformed is
// refused, and the entry is applied nevertheless. It does not decode the bodies of objects. All
// data is in memory; StateStore (state_store.hpp) saves it to disk and loads it.
//
// Threads: one thread, the applier's, calls apply(), skip() and load(). Any thread may call
// snapshot() and window().

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/log/transaction.hpp"
#include "storage/store/object.hpp"
#include "storage/store/outcome.hpp"
#include "storage/store/snapshot.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::store {

// The revision and all node and shard epochs increase by this number when a new cluster epoch
// begins.
inline constexpr uint64_t epoch_stride = 1ull << 32;

// A record that was written or deleted, in its stored form (docs/internals/formats.md).
struct RecordChange {
  std::string key;
  std::optional<std::string> value;
  bool operator==(const RecordChange&) const = default;
};

// The effects of one entry. They are the same on every replica.
struct Applied {
  LogIndex index;
  Term term;
  std::vector<TransactionOutcome> outcomes;  // one for each transaction, in order
  std::vector<Change> changes;               // of committed transactions, sorted by revision
  Revision revision;                         // the revision after the entry
  // The data that StateStore has to write.
  std::vector<HistoryEntry> recorded;   // `changes`, with the revisions of their transactions
  std::vector<RecordChange> records;    // in order; for each key, the last one counts
  std::vector<HistoryEntry> compacted;  // changes that left the history; delete their versions
  // Hash over everything that was applied up to this entry. Replicas compare it.
  uint64_t state_hash = 0;
  // The feature level to which the entry raised the cluster; 0: unchanged.
  uint32_t feature_level = 0;
  // This replica applied an entry before the cluster decided to skip it, so its state must be
  // rebuilt.
  bool must_rebuild = false;
};

// The content of a Store, for loading. Objects and records may be in any order; the history must be
// sorted by revision.
struct Content {
  LogIndex applied;
  Term term;
  std::vector<ObjectPtr> objects;
  std::vector<RecordChange> records;
  std::vector<HistoryEntry> history;
};

struct Batch;  // batch.hpp

class Store {
 public:
  Store();
  ~Store();

  // Applies the next entry; `index` must be applied().next(). Empty entries and membership changes
  // have no transactions; pass empty bytes for them.
  //
  // With Visibility::later, readers see the changes only together with those of the next entry that
  // is applied with Visibility::now. The caller must apply one soon.
  enum class Visibility : uint8_t { now, later };
  Applied apply(LogIndex index, Term term, const Bytes& entry,
                Visibility visibility = Visibility::now);

  // The store of a worker gets batches instead of entries. Readers see each batch at once.
  Applied apply(const Batch& batch);

  // Replaces the whole content, at a start or after a snapshot was installed.
  void load(Content content);

  // Announces that the committed entry `index`, which is not applied yet, must be skipped
  // (docs/internals/formats.md).
  void skip(LogIndex index);

  Snapshot snapshot() const;  // takes O(1); any thread
  const WatchWindow& window() const;
  LogIndex applied() const;
  uint64_t state_hash() const;

 private:
  struct Machine;
  std::unique_ptr<Machine> machine_;
};

// The state hash: a hash over the effects of all applied entries. If two replicas ever differ,
// their hashes differ from then on. Pure.

// The version of the hash, sent along whenever hashes are compared between nodes. The input of the
// hash may change only with a new feature level: nodes with different program versions run
// together, and hashes that differ once never become equal again.
inline constexpr uint32_t state_hash_form = 1;

// Returns the hash after an entry. Skip records are not included: a replica that finds a skip
// record ahead of time has it earlier than others.
uint64_t chain_hash(uint64_t before, const Applied& applied);

}  // namespace shoal::store
