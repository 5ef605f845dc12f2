#include "storage/store/state_store.hpp"

#include <algorithm>

#include "storage/store/content_reader.hpp"
#include "storage/store/object_body.hpp"
#include "storage/store/snapshot_chunk.hpp"
#include "storage/store/stored_form.hpp"
#include "storage/store/unwritten_changes.hpp"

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

// The size by which a deletion or an update has made an object smaller.
uint64_t bytes_freed_by(const Change& change) {
  return surplus(bytes_of(change.before), bytes_of(change.after));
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
    : engine_(std::move(engine)),
      spill_bytes_(spill_bytes),
      unwritten_(std::make_unique<UnwrittenChanges>()) {}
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
  written_ = head->applied;
  flushed_ = head->applied.value;
  return content;
}

Status StateStore::write(const Applied& applied) {
  int64_t added = 0, gone = 0;
  for (const auto& recorded : applied.recorded) added += bytes_of(recorded.change.after);
  for (const auto& compacted : applied.compacted) gone += bytes_gone_with(compacted.change);
  size_t bytes = added;
  // Only a batch releases the memory of these versions, and only a flush leads to a reclaim.
  for (const auto& compacted : applied.compacted) bytes += bytes_freed_by(compacted.change);
  for (const auto& record : applied.records)
    bytes += record.key.size() + (record.value ? record.value->size() : 0);
  for (const auto& one : applied.outcomes) bytes += one.remembered ? sizeof(RememberedOutcome) : 0;
  Lock lock(unwritten_mutex_);
  unwritten_->add(applied);
  const bool due = (unwritten_bytes_ += bytes) >= spill_bytes_;
  lock.unlock();
  written_ = applied.index;
  stored_ += added - gone;
  unflushed_ += bytes + applied.compacted.size() * version_overhead;
  return due ? spill() : Status();
}

// Any thread may call this. Each batch ends with a whole entry, and the lock keeps the batches in
// order. When this returns, the engine therefore has all entries that were written before the call.
Status StateStore::spill() {
  const Lock in_order(spill_mutex_);
  auto changes = std::make_unique<UnwrittenChanges>();
  {
    const Lock lock(unwritten_mutex_);
    changes.swap(unwritten_);
    unwritten_bytes_ = 0;
  }
  // After an error, some effects are lost, and the disk must keep its older state.
  if (!fault_.ok() || !changes->head().applied) return fault_;
  const auto batch = changes->to_batch(*engine_);
  return fault_ = batch.ok() ? engine_->write(*batch) : batch.status();
}

LogIndex StateStore::begin_flush() {
  unflushed_ = 0;
  return written_;
}

Status StateStore::end_flush(LogIndex reached) {
  SHOAL_TRY(spill());
  SHOAL_TRY(engine_->sync());
  flushed_ = std::max(flushed_.load(), reached.value);
  return {};
}

Status StateStore::flush() {
  return end_flush(begin_flush());
}

Result<std::unique_ptr<SnapshotSink>> StateStore::begin_import(const SnapshotHead& head) {
  SHOAL_ASSIGN(auto bulk_load, engine_->begin_bulk_load());
  return std::make_unique<SnapshotSink>(head, std::move(bulk_load));
}

Result<Content> StateStore::finish_import(std::unique_ptr<SnapshotSink> sink) {
  if (!sink->complete()) return Status(Code::bad_request, "the snapshot is not complete");
  SHOAL_TRY(spill());  // a flush of the old state may be waiting for these changes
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
  SHOAL_TRY(engine_->ingest(std::move(sink->bulk_load_)));
  engine::WriteBatch done;
  done.remove(Family::meta, std::string(meta_key::importing));
  done.put(Family::meta, std::string(meta_key::applied), print_head(sink->head()));
  SHOAL_TRY(engine_->write(done));
  written_ = sink->head().applied;
  stored_ = static_cast<int64_t>(sink->bytes_);
  SHOAL_TRY(flush());
  sink->content_->applied = sink->head().applied;
  sink->content_->term = sink->head().term;
  return std::move(*sink->content_);
}

engine::ScanCursor StateStore::cursor() const {
  return engine::ScanCursor(*engine_, {Family::objects, Family::records});
}

Result<size_t> StateStore::check(engine::ScanCursor& cursor, size_t bytes_max) const {
  bool whole = true;
  SHOAL_ASSIGN(const auto bytes,
               cursor.step(bytes_max, [&](Family family, std::string_view key, auto value) {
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

// The size of the state is an estimate, so the files can exceed it without containing garbage. If a
// complete reclaim frees nothing, the excess at its start was not garbage.
Status StateStore::reclaim() {
  // Read first, so that the engine has all deletions that this size reflects.
  const int64_t stored_before = std::max<int64_t>(stored_, 0);
  SHOAL_TRY(spill());
  const uint64_t before = content_bytes(*engine_);
  const uint64_t excess_before = surplus(before, stored_before);
  SHOAL_TRY(engine_->reclaim());
  const uint64_t after = content_bytes(*engine_);
  const bool in_vain = surplus(before, after) < garbage_bytes_min;
  residue_ = std::min(in_vain ? excess_before : residue_.load(),
                      surplus(after, std::max<int64_t>(stored_, 0)));
  return {};
}

}  // namespace shoal::store
