#include "storage/store/state_store.hpp"

#include <algorithm>

#include "storage/store/content_reader.hpp"
#include "storage/store/held_body.hpp"
#include "storage/store/record_entry.hpp"
#include "storage/store/snapshot_chunk.hpp"
#include "storage/store/state_meta.hpp"
#include "storage/store/stored_form.hpp"

namespace shoal::store {
namespace {

using engine::Family;

constexpr size_t version_overhead = 96;  // approximate size of a version apart from key and body

int64_t bytes_of(const ObjectPtr& version) {
  const auto size = version ? version->key.size() + body_size(*version) : 0;
  return static_cast<int64_t>(version_overhead + size);
}

// The size of the replaced version and of the row that marks a deletion.
int64_t bytes_gone_with(const Change& change) {
  return (change.before ? bytes_of(change.before) : 0) + (change.after ? 0 : bytes_of(nullptr));
}

uint64_t surplus(uint64_t bytes, uint64_t over) {
  return bytes > over ? bytes - over : 0;
}

// The size of the engine's files before compression.
uint64_t content_bytes(const engine::Engine& engine) {
  const auto files = engine.disk_bytes();
  return files.ok() ? *files + engine.bytes_saved_by_compression() : 0;
}

// Remove only ranges that contain keys: RocksDB would otherwise merge the range tombstone with all
// files of a snapshot that is installed afterwards.
Status clear_all(const engine::Reader& engine, engine::WriteBatch& batch) {
  const std::string above_all(log::key_bytes_max * 3, '\xff');
  for (const auto family : {Family::objects, Family::records}) {
    bool any = false;
    SHOAL_TRY(engine.scan(family, {}, [&](auto, auto) {
      any = true;
      return false;
    }));
    if (any) batch.remove_range(family, "", above_all);
  }
  for (const auto key : {meta_key::applied, meta_key::importing})
    batch.remove(Family::meta, std::string(key));
  return {};
}

}  // namespace

StateStore::StateStore(std::unique_ptr<engine::Engine> engine, size_t spill_bytes)
    : engine_(std::move(engine)), spill_bytes_(spill_bytes) {}
StateStore::~StateStore() = default;

Result<Content> StateStore::load() {
  SHOAL_ASSIGN(const auto head, read_head(*engine_));
  if (!head) {  // empty, or an import was interrupted
    engine::WriteBatch batch;
    SHOAL_TRY(clear_all(*engine_, batch));
    SHOAL_TRY(engine_->write(batch));
    SHOAL_TRY(engine_->sync());
    return Content();
  }
  ContentReader reader;
  stored_ = 0;
  for (const auto family : snapshot_families) {
    Status read;
    SHOAL_TRY(engine_->scan(family, {}, [&](std::string_view key, std::string_view value) {
      stored_ += static_cast<int64_t>(key.size() + value.size());
      read = reader.add(family, key, value);
      return read.ok();
    }));
    SHOAL_TRY(std::move(read));
  }
  SHOAL_ASSIGN(auto content, reader.finish());
  content.applied = head->applied;
  content.term = head->term;
  written_ = head->applied.value;
  flushed_ = head->applied.value;
  return content;
}

Status StateStore::write(const Applied& applied) {
  size_t bytes = 0;
  for (const auto& recorded : applied.recorded) {
    const auto& after = recorded.change.after;
    bytes += bytes_of(after);
    stored_ += bytes_of(after);
    versions_.push_back(recorded);
  }
  gone_.insert(gone_.end(), applied.compacted.begin(), applied.compacted.end());
  // Large deletions reach the engine at once, because only then can a reclaim free them.
  for (const auto& gone : applied.compacted) gathered_ += bytes_gone_with(gone.change);
  for (const auto& record : applied.records) {
    bytes += record.key.size() + (record.value ? record.value->size() : 0);
    records_.push_back(record);
    if (record.key.starts_with(record_key::origin))
      forget_outcomes(std::string_view(record.key).substr(record_key::origin.size()));
  }
  for (const auto& one : applied.outcomes) {
    if (!one.remembered) continue;
    bytes += sizeof(RememberedOutcome);
    auto& rows = outcomes_[outcome_row_key(one.origin.name, one.sequence)];
    rows.push_back({one.origin.instance, one.sequence, one.outcome});
  }
  head_ = {applied.index, applied.term};
  gathered_ += bytes;
  unflushed_ += bytes;
  return gathered_ >= spill_bytes_ ? spill() : Status();
}

// Writes one batch, with each family in key order, because this is cheapest for the engine.
Status StateStore::spill() {
  // The collected effects are lost, and the disk contains an older state.
  if (!fault_.ok()) return fault_;
  if (!head_.applied) return {};
  written_ = head_.applied.value;
  std::vector<std::pair<std::string, const HistoryEntry*>> puts;
  puts.reserve(versions_.size());
  for (const auto& recorded : versions_) {
    const auto& change = recorded.change;
    puts.emplace_back(
        version_key(change.after ? change.after->key : change.before->key, change.revision),
        &recorded);
  }
  std::sort(puts.begin(), puts.end(),
            [](const auto& a, const auto& b) { return a.first < b.first; });
  engine::WriteBatch batch;
  for (auto& [key, recorded] : puts) {
    auto value = print_version(key, *recorded);
    batch.put(Family::objects, std::move(key), std::move(value));
  }
  // Deletions follow the puts, because a version may have been written and compacted since the last
  // batch.
  for (const auto& gone : gone_) {
    const auto& [revision, before, after] = gone.change;
    if (before) batch.remove(Family::objects, version_key(before->key, before->revision));
    if (!after) batch.remove(Family::objects, version_key(before->key, revision));
  }
  std::stable_sort(records_.begin(), records_.end(),
                   [](const auto& a, const auto& b) { return a.key < b.key; });
  for (size_t i = 0; i < records_.size(); ++i) {
    auto& [key, value] = records_[i];
    if (i + 1 < records_.size() && records_[i + 1].key == key) continue;  // it changed again later
    if (value)
      batch.put(Family::records, std::move(key), Bytes::copy(*value));
    else
      batch.remove(Family::records, std::move(key));
  }
  // Forgotten rows first: the origin may have written new ones since.
  fault_ = remove_forgotten(batch);
  if (fault_.ok()) fault_ = gather_outcomes(batch);
  if (!fault_.ok()) return fault_;
  batch.put(Family::meta, std::string(meta_key::applied), print_head(head_));
  int64_t gone_bytes = 0;
  for (const auto& gone : gone_) gone_bytes += bytes_gone_with(gone.change);
  forget_gathered();
  fault_ = engine_->write(batch);
  stored_ -= gone_bytes;
  return fault_;
}

void StateStore::forget_outcomes(std::string_view origin) {
  const auto prefix = outcome_rows_prefix(origin);
  std::erase_if(outcomes_, [&](const auto& row) { return row.first.starts_with(prefix); });
  forgotten_.insert(prefix);
}

Status StateStore::remove_forgotten(engine::WriteBatch& batch) {
  for (const auto& prefix : forgotten_)
    SHOAL_TRY(engine_->scan(Family::records, engine::prefix_range(prefix), [&](auto key, auto) {
      batch.remove(Family::records, std::string(key));
      return true;
    }));
  return {};
}

Status StateStore::gather_outcomes(engine::WriteBatch& batch) {
  for (const auto& [key, news] : outcomes_) {
    SHOAL_ASSIGN(const auto row, engine_->get(Family::records, key));
    const auto updated = update_outcomes(row ? row->view() : std::string_view(), news);
    if (!updated) return damaged_state("a row of outcomes");
    batch.put(Family::records, key, Bytes::copy(*updated));
  }
  return {};
}

void StateStore::forget_gathered() {
  forgotten_.clear();
  outcomes_.clear();
  versions_.clear();
  gone_.clear();
  records_.clear();
  head_ = {};
  gathered_ = 0;
}

Result<LogIndex> StateStore::begin_flush() {
  SHOAL_TRY(spill());
  unflushed_ = 0;
  return LogIndex{written_};
}

Status StateStore::end_flush(LogIndex reached) {
  SHOAL_TRY(engine_->sync());
  flushed_ = std::max(flushed_.load(), reached.value);
  return {};
}

Status StateStore::flush() {
  SHOAL_ASSIGN(const auto reached, begin_flush());
  return end_flush(reached);
}

Result<std::unique_ptr<SnapshotSink>> StateStore::begin_import(const SnapshotHead& head) {
  SHOAL_ASSIGN(auto intake, engine_->intake());
  return std::make_unique<SnapshotSink>(head, std::move(intake));
}

Result<Content> StateStore::finish_import(std::unique_ptr<SnapshotSink> sink) {
  if (!sink->complete()) return Status(Code::bad_request, "the snapshot is not complete");
  forget_gathered();
  engine::WriteBatch replaced;
  SHOAL_TRY(clear_all(*engine_, replaced));
  replaced.put(Family::meta, std::string(meta_key::importing), print_head(sink->head()));
  SHOAL_TRY(engine_->write(replaced));
  SHOAL_TRY(engine_->sync());
  // Otherwise the engine would rewrite the whole snapshot before it frees the old state.
  const auto is_range = [](const auto& operation) {
    return operation.kind == engine::WriteBatch::Operation::Kind::remove_range;
  };
  if (std::ranges::any_of(replaced.operations(), is_range)) (void)engine_->reclaim();
  SHOAL_TRY(engine_->take(std::move(sink->intake_)));
  engine::WriteBatch done;
  done.remove(Family::meta, std::string(meta_key::importing));
  done.put(Family::meta, std::string(meta_key::applied), print_head(sink->head()));
  SHOAL_TRY(engine_->write(done));
  written_ = sink->head().applied.value;
  stored_ = static_cast<int64_t>(sink->bytes_);
  SHOAL_TRY(flush());
  if (!sink->content_) return load();
  sink->content_->applied = sink->head().applied;
  sink->content_->term = sink->head().term;
  return std::move(*sink->content_);
}

engine::Walk StateStore::walk() const {
  return engine::Walk(*engine_, {Family::objects, Family::records});
}

Result<size_t> StateStore::check(engine::Walk& walk, size_t bytes_max) const {
  bool whole = true;
  SHOAL_ASSIGN(const auto bytes,
               walk.step(bytes_max, [&](Family family, std::string_view key, auto value) {
                 whole = is_whole(family, key, value);
                 return whole;
               }));
  if (!whole) return damaged_state("a version or a record");
  return bytes;
}

Result<uint64_t> StateStore::disk_bytes() const {
  return engine_->disk_bytes();
}

uint64_t StateStore::garbage_bytes() const {
  return surplus(content_bytes(*engine_), std::max<int64_t>(stored_, 0) + residue_);
}

bool StateStore::holds_garbage() const {
  return garbage_bytes() >= garbage_bytes_min;
}

bool StateStore::is_mostly_garbage() const {
  const auto stored = static_cast<uint64_t>(std::max<int64_t>(stored_, 0));
  return garbage_bytes() >= std::max(garbage_bytes_always, stored);
}

// The size of the state is an estimate, so the files can exceed it without containing garbage. Only
// a complete reclaim that frees nothing proves this, and only for the excess at its start.
Status StateStore::reclaim() {
  const uint64_t before = content_bytes(*engine_);
  const uint64_t excess_before = surplus(before, std::max<int64_t>(stored_, 0));
  SHOAL_TRY(engine_->reclaim());
  const uint64_t after = content_bytes(*engine_);
  const bool in_vain = surplus(before, after) < garbage_bytes_min;
  residue_ = std::min(in_vain ? excess_before : residue_.load(),
                      surplus(after, std::max<int64_t>(stored_, 0)));
  return {};
}

}  // namespace shoal::store
