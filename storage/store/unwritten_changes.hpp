#pragma once
// UnwrittenChanges: the effects of consecutive entries that the state database does not have yet.
// They become one batch, which contains only the last value of each record, and no version that has
// already left the history. Not thread safe.

#include <map>
#include <set>

#include "storage/store/outcome_rows.hpp"
#include "storage/store/state_store.hpp"

namespace shoal::store {

class UnwrittenChanges {
 public:
  void add(const Applied& applied);
  const SnapshotHead& head() const { return head_; }  // index 0: nothing was added
  // `stored` must contain the effects of all earlier entries.
  [[nodiscard]] Result<engine::WriteBatch> to_batch(const engine::Reader& stored) const;

 private:
  void add_outcomes(const std::vector<TransactionOutcome>& outcomes);
  // An origin was opened again or closed: its stored outcomes are not needed any more.
  void forget_outcomes(std::string_view origin);
  void put_versions(engine::WriteBatch& batch) const;
  [[nodiscard]] Status put_outcomes(const engine::Reader& stored, engine::WriteBatch& batch) const;

  std::vector<HistoryEntry> versions_;
  std::vector<std::string> gone_;  // the keys of versions that have left the history
  std::map<std::string, std::optional<std::string>> records_;
  std::set<std::string> forgotten_;  // key prefixes of rows of outcomes to delete
  std::map<std::string, std::vector<RememberedOutcome>> outcomes_;  // by row key
  SnapshotHead head_;
};

}  // namespace shoal::store
