#pragma once
// StagedTransaction: checks one transaction against the state. All preconditions, records and
// writes are checked before anything changes, so a refused transaction has no effect. Changes of
// records are kept in the StagedTransaction until the transaction is committed. Pure; cannot fail.

#include <map>

#include "storage/log/transaction.hpp"
#include "storage/store/outcome.hpp"
#include "storage/store/snapshot_state.hpp"
#include "storage/store/store.hpp"

namespace shoal::store {

class StagedTransaction {
 public:
  // `term` is that of the entry that contains the transaction.
  StagedTransaction(const SnapshotState& state, Term term) : state_(state), term_(term) {}

  // Returns Refusal::none or the reason (with `part` and `have`). If the transaction is accepted,
  // the other members contain its changes.
  Outcome check(const log::Transaction& transaction);

  std::vector<RecordChange> take_changes() { return std::move(changes_); }
  // Writes the changed records into the tree.
  void commit_records(RecordTree& records, const Edit& edit) const;
  void put_record(std::string key, uint64_t number, std::string text = {});

  // Further effects of the transaction's records, which the caller must carry out.
  std::vector<log::Origin> opened;
  Revision horizon;
  uint32_t feature_level = 0;  // 0: unchanged
  std::vector<LogIndex> skips;
  // Keys of objects to delete; each occurs once, and none is written by the transaction.
  std::vector<std::string> expired;

  // Increases the placement sequence of a node by one.
  void touch(const NodeName& node);

 private:
  struct PreconditionCheck;
  struct RecordStep;
  const Object* object(std::string_view key) const;
  const RecordEntry* record(
      std::string_view key) const;  // includes the changes of this StagedTransaction
  uint64_t number(std::string_view prefix, std::string_view name) const;
  bool refuse(Refusal refusal, uint64_t have = 0);
  void remove_record(const std::string& key);
  void set_counter(const std::string& counter, uint64_t value);
  bool add_to_counter(const std::string& counter, int64_t delta, int64_t limit);
  void expire(const log::record::Expiry& expiry, const log::Transaction& transaction);

  const SnapshotState& state_;
  const Term term_;
  std::map<std::string, RecordPtr, std::less<>> written_;  // null: deleted
  Outcome outcome_;
  std::vector<RecordChange> changes_;
};

}  // namespace shoal::store
