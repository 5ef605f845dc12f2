#include "storage/store/unwritten_changes.hpp"

#include <algorithm>

#include "storage/store/record_entry.hpp"
#include "storage/store/state_store.hpp"
#include "storage/store/stored_form.hpp"

namespace shoal::store {

using engine::Family;

void UnwrittenChanges::add(const Applied& applied) {
  versions_.insert(versions_.end(), applied.recorded.begin(), applied.recorded.end());
  for (const auto& gone : applied.compacted) {
    const auto& [revision, before, after] = gone.change;
    if (before) gone_.push_back(version_key(before->key, before->revision));
    if (!after) gone_.push_back(version_key(before->key, revision));
  }
  for (const auto& [key, value] : applied.records) {
    records_[key] = value;
    if (key.starts_with(record_key::origin))
      forget_outcomes(std::string_view(key).substr(record_key::origin.size()));
  }
  add_outcomes(applied.outcomes);
  head_ = {applied.index, applied.term};
}

void UnwrittenChanges::add_outcomes(const std::vector<TransactionOutcome>& outcomes) {
  const TransactionOutcome* previous = nullptr;
  std::vector<RememberedOutcome>* row = nullptr;
  for (const auto& one : outcomes) {
    if (!one.remembered) continue;
    if (!previous || previous->origin.name != one.origin.name ||
        previous->sequence.value / outcomes_per_row != one.sequence.value / outcomes_per_row)
      row = &outcomes_[outcome_row_key(one.origin.name, one.sequence)];
    row->push_back({one.origin.instance, one.sequence, one.outcome});
    previous = &one;
  }
}

void UnwrittenChanges::forget_outcomes(std::string_view origin) {
  const auto prefix = outcome_rows_prefix(origin);
  auto row = outcomes_.lower_bound(prefix);
  while (row != outcomes_.end() && row->first.starts_with(prefix)) row = outcomes_.erase(row);
  forgotten_.insert(prefix);
}

Result<engine::WriteBatch> UnwrittenChanges::to_batch(const engine::Reader& stored) const {
  engine::WriteBatch batch;
  put_versions(batch);
  for (const auto& [key, value] : records_) {
    if (value)
      batch.put(Family::records, key, Bytes::copy(*value));
    else
      batch.remove(Family::records, key);
  }
  SHOAL_TRY(put_outcomes(stored, batch));
  batch.put(Family::meta, std::string(meta_key::applied), print_head(head_));
  return batch;
}

// In key order, because RocksDB then inserts them in half the time.
void UnwrittenChanges::put_versions(engine::WriteBatch& batch) const {
  std::vector<std::pair<std::string, const HistoryEntry*>> rows;  // null: the row is deleted
  rows.reserve(versions_.size() + gone_.size());
  for (const auto& version : versions_)
    rows.emplace_back(version_key(version.change.key(), version.change.revision), &version);
  for (const auto& key : gone_) rows.emplace_back(key, nullptr);
  std::sort(rows.begin(), rows.end(),
            [](const auto& a, const auto& b) { return a.first < b.first; });
  for (size_t i = 0; i < rows.size(); ++i) {
    auto& [key, version] = rows[i];
    // A row is written once and deleted once, so two equal keys cancel each other.
    if (i + 1 < rows.size() && rows[i + 1].first == key) {
      ++i;
    } else if (version) {
      auto value = print_version(key, *version);
      batch.put(Family::objects, std::move(key), std::move(value));
    } else {
      batch.remove(Family::objects, std::move(key));
    }
  }
}

// Forgotten rows come first, because the origin may have written new ones since.
Status UnwrittenChanges::put_outcomes(const engine::Reader& stored,
                                      engine::WriteBatch& batch) const {
  for (const auto& prefix : forgotten_)
    SHOAL_TRY(stored.scan(Family::records, engine::prefix_range(prefix), [&](auto key, auto) {
      batch.remove(Family::records, std::string(key));
      return true;
    }));
  for (const auto& [key, news] : outcomes_) {
    SHOAL_ASSIGN(const auto row, stored.get(Family::records, key));
    const auto updated = update_outcomes(row ? row->view() : std::string_view(), news);
    if (!updated) return damaged_state("a row of outcomes");
    batch.put(Family::records, key, Bytes::copy(*updated));
  }
  return {};
}

}  // namespace shoal::store
