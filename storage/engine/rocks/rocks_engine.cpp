#include "storage/engine/rocks/rocks_engine.hpp"

#include <fcntl.h>
#include <rocksdb/cache.h>
#if __has_include(<rocksdb/advanced_cache.h>)  // RocksDB 8 and later define Cache there
#include <rocksdb/advanced_cache.h>
#endif
#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/sst_file_writer.h>
#include <rocksdb/table.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <filesystem>

#include "schema/base/files.hpp"
#include "schema/base/mutex.hpp"
#include "storage/disk_pressure/disk_pressure.hpp"
#include "storage/planted/planted.hpp"

namespace shoal::engine {
namespace {

constexpr const char* family_names[families] = {"default", "entries", "objects", "records"};

Status to_status(const rocksdb::Status& status) {
  if (status.ok()) return {};
  if (status.IsNoSpace())
    return {Code::too_many_requests, "no space left on device: " + status.ToString()};
  if (status.IsCorruption()) return damaged("RocksDB: " + status.ToString());
  return {Code::internal, "RocksDB: " + status.ToString()};
}

rocksdb::Slice slice(std::string_view s) {
  return {s.data(), s.size()};
}

// Reads from the newest content or from a RocksDB snapshot.
class RocksReader {
 public:
  RocksReader(rocksdb::DB* db, const std::vector<rocksdb::ColumnFamilyHandle*>& handles,
              const rocksdb::Snapshot* snapshot)
      : db_(db), handles_(handles) {
    options_.snapshot = snapshot;
  }

  Result<std::optional<Bytes>> get(Family family, std::string_view key) const {
    rocksdb::PinnableSlice value;
    const auto status = db_->Get(options_, handle(family), slice(key), &value);
    if (status.IsNotFound()) return std::optional<Bytes>();
    if (!status.ok()) return to_status(status);
    return std::optional<Bytes>(Bytes::copy(std::string_view(value.data(), value.size())));
  }

  // Scans do not fill the cache, because scanned blocks are not read again soon.
  Status scan(Family family, const Range& range, const Visit& visit) const {
    auto options = options_;
    options.fill_cache = false;
    options.verify_checksums = true;
    const rocksdb::Slice end = slice(range.end);
    if (!range.end.empty()) options.iterate_upper_bound = &end;
    const std::unique_ptr<rocksdb::Iterator> it(db_->NewIterator(options, handle(family)));
    for (it->Seek(slice(range.first)); it->Valid(); it->Next())
      if (!visit(it->key().ToStringView(), it->value().ToStringView())) break;
    return to_status(it->status());
  }

  rocksdb::ColumnFamilyHandle* handle(Family family) const {
    return handles_[static_cast<size_t>(family)];
  }

 private:
  rocksdb::DB* db_;
  const std::vector<rocksdb::ColumnFamilyHandle*>& handles_;
  rocksdb::ReadOptions options_;
};

class RocksView : public Reader {
 public:
  RocksView(rocksdb::DB* db, const std::vector<rocksdb::ColumnFamilyHandle*>& handles)
      : db_(db), snapshot_(db->GetSnapshot()), reader_(db, handles, snapshot_) {}
  ~RocksView() override { db_->ReleaseSnapshot(snapshot_); }

  Result<std::optional<Bytes>> get(Family family, std::string_view key) const override {
    return reader_.get(family, key);
  }
  Status scan(Family family, const Range& range, const Visit& visit) const override {
    return reader_.scan(family, range, visit);
  }

 private:
  rocksdb::DB* db_;
  const rocksdb::Snapshot* snapshot_;
  RocksReader reader_;
};

// A BulkLoad consists of sorted files in its own folder. RocksDB adds these files to the database
// without a memtable, a write-ahead log or rewriting them.
constexpr uint64_t bulk_load_file_factor = 4;  // their size, in ordinary files
// Otherwise syncs of the log could wait for a large file.
constexpr uint64_t bulk_load_sync_bytes = 1u << 20;
// Followed by a number; inside the database's directory.
constexpr std::string_view bulk_load_folder = "intake-";

class RocksBulkLoad : public BulkLoad {
 public:
  // `handles` is indexed by family. `handles` and `db` must outlive this object.
  static Result<std::unique_ptr<RocksBulkLoad>> create(
      rocksdb::DB& db, const std::vector<rocksdb::ColumnFamilyHandle*>& handles,
      std::filesystem::path folder);
  ~RocksBulkLoad() override;

  Status add(Family family, std::string_view key, std::string_view value) override;
  Status finish() override;
  // The files to add to the database. Valid after finish().
  std::vector<rocksdb::IngestExternalFileArg> files() const;

 private:
  RocksBulkLoad(rocksdb::DB& db, const std::vector<rocksdb::ColumnFamilyHandle*>& handles,
                std::filesystem::path folder)
      : db_(db), handles_(handles), folder_(std::move(folder)) {}
  Status check_room() const;
  Status open(Family family);
  Status close();

  rocksdb::DB& db_;
  const std::vector<rocksdb::ColumnFamilyHandle*>& handles_;
  std::filesystem::path folder_;
  std::unique_ptr<rocksdb::SstFileWriter> writer_;  // for the current file
  Family family_ = Family::meta;
  const uint64_t file_bytes_ = bulk_load_file_factor * db_.GetOptions().target_file_size_base;
  uint64_t unchecked_bytes_ = 0;  // added since check_room()
  std::string last_;              // the last key
  std::vector<std::string> files_[families];
  Status fault_;
};

Result<std::unique_ptr<RocksBulkLoad>> RocksBulkLoad::create(
    rocksdb::DB& db, const std::vector<rocksdb::ColumnFamilyHandle*>& handles,
    std::filesystem::path folder) {
  std::error_code error;
  std::filesystem::remove_all(folder, error);
  if (!error) std::filesystem::create_directory(folder, error);
  if (error || ::chmod(folder.c_str(), 0700) != 0)
    return Status(error.value() == ENOSPC ? Code::too_many_requests : Code::internal,
                  folder.string() + ": cannot be made: " + error.message());
  return std::unique_ptr<RocksBulkLoad>(new RocksBulkLoad(db, handles, std::move(folder)));
}

RocksBulkLoad::~RocksBulkLoad() {
  writer_.reset();
  std::error_code ignored;  // the next open removes what remains
  std::filesystem::remove_all(folder_, ignored);
}

Status RocksBulkLoad::add(Family family, std::string_view key, std::string_view value) {
  SHOAL_TRY(Status(fault_));
  if (family == family_ && !last_.empty() && key <= last_)
    return fault_ = {Code::bad_request, "keys are added in rising order"};
  unchecked_bytes_ += key.size() + value.size();
  if (unchecked_bytes_ >= bulk_load_sync_bytes) {
    unchecked_bytes_ = 0;
    SHOAL_TRY(fault_ = check_room());
  }
  if (writer_ && (family != family_ || writer_->FileSize() >= file_bytes_)) SHOAL_TRY(close());
  if (!writer_) SHOAL_TRY(open(family));
  last_ = key;
  return fault_ = to_status(writer_->Put(slice(key), slice(value)));
}

// A database that finds its disk full fails for good, so a BulkLoad leaves room for a compaction.
Status RocksBulkLoad::check_room() const {
  uint64_t stored = 0;
  (void)db_.GetAggregatedIntProperty(rocksdb::DB::Properties::kLiveSstFilesSize, &stored);
  const uint64_t needed = std::min(stored, db_.GetOptions().max_compaction_bytes);
  std::error_code error;
  if (std::filesystem::space(folder_, error).available >= needed || error) return {};
  return {Code::too_many_requests, "no space left on device beside the current state"};
}

Status RocksBulkLoad::open(Family family) {
  family_ = family;
  auto& files = files_[static_cast<size_t>(family)];
  auto* handle = handles_[static_cast<size_t>(family)];
  const auto name = std::to_string(static_cast<int>(family)) + "-" + std::to_string(files.size());
  files.push_back((folder_ / (name + ".sst")).string());
  rocksdb::EnvOptions env(db_.GetDBOptions());
  env.bytes_per_sync = bulk_load_sync_bytes;
  env.strict_bytes_per_sync = true;
  writer_ = std::make_unique<rocksdb::SstFileWriter>(env, db_.GetOptions(handle), handle);
  return fault_ = to_status(writer_->Open(files.back()));
}

Status RocksBulkLoad::close() {
  fault_ = to_status(writer_->Finish());  // also syncs the file
  writer_.reset();
  return fault_;
}

Status RocksBulkLoad::finish() {
  SHOAL_TRY(Status(fault_));
  return writer_ ? close() : Status();
}

std::vector<rocksdb::IngestExternalFileArg> RocksBulkLoad::files() const {
  std::vector<rocksdb::IngestExternalFileArg> out;
  for (size_t family = 0; family < families; ++family) {
    if (files_[family].empty()) continue;
    rocksdb::IngestExternalFileArg arg;
    arg.column_family = handles_[family];
    arg.external_files = files_[family];
    // Uses hard links, because the folder is on the same file system.
    arg.options.move_files = true;
    arg.options.write_global_seqno = false;
    out.push_back(std::move(arg));
  }
  return out;
}

class RocksEngine : public Engine {
 public:
  RocksEngine(rocksdb::DB* db, std::vector<rocksdb::ColumnFamilyHandle*> handles,
              std::shared_ptr<rocksdb::Cache> cache, Durability durability)
      : db_(db),
        handles_(std::move(handles)),
        cache_(std::move(cache)),
        durability_(durability),
        reader_(db, handles_, nullptr) {}

  // After an error, the database is left open until the process exits, because closing it can wait
  // forever for a flush that found the disk full (facebook/rocksdb#11867).
  ~RocksEngine() override {
    if (has_failed()) {
      (void)db_.release();
      return;
    }
    for (auto* handle : handles_) db_->DestroyColumnFamilyHandle(handle);
    db_->Close();
  }

  Result<std::optional<Bytes>> get(Family family, std::string_view key) const override {
    return reader_.get(family, key);
  }
  Status scan(Family family, const Range& range, const Visit& visit) const override {
    return reader_.scan(family, range, visit);
  }
  // RocksDB does not read blocks from the disk that are in its cache. Emptying the cache first
  // ensures that this call reads from the disk.
  Status read_through(Family family, const Range& range, const Visit& visit) const override {
    cache_->EraseUnRefEntries();
    return reader_.scan(family, range, visit);
  }
  std::unique_ptr<Reader> view() const override {
    return std::make_unique<RocksView>(db_.get(), handles_);
  }

  Status write(const WriteBatch& batch) override {
    SHOAL_TRY(failed());
    rocksdb::WriteBatch out(batch.bytes() + 32 * batch.operations().size());
    for (const auto& op : batch.operations()) {
      auto* handle = reader_.handle(op.family);
      rocksdb::Status status;
      switch (op.kind) {
        case WriteBatch::Operation::Kind::put:
          status = out.Put(handle, slice(op.key), slice(op.value.view()));
          break;
        case WriteBatch::Operation::Kind::remove:
          status = out.Delete(handle, slice(op.key));
          break;
        case WriteBatch::Operation::Kind::remove_range:
          status = out.DeleteRange(handle, slice(op.key), slice(op.end));
          break;
      }
      if (!status.ok()) return outcome(status);
    }
    rocksdb::WriteOptions options;
    options.sync = durability_ == Durability::log && !planted::on(planted::Bug::log_never_synced);
    options.disableWAL = durability_ == Durability::state;
    return outcome(db_->Write(options, &out));
  }

  Status sync() override {
    SHOAL_TRY(failed());
    if (durability_ == Durability::log) return outcome(db_->SyncWAL());
    return outcome(db_->Flush({}, handles_));
  }

  Result<std::unique_ptr<BulkLoad>> begin_bulk_load() override {
    const auto name = std::string(bulk_load_folder) + std::to_string(++bulk_loads_);
    SHOAL_ASSIGN(auto made, RocksBulkLoad::create(*db_, handles_,
                                                  std::filesystem::path(db_->GetName()) / name));
    return std::unique_ptr<BulkLoad>(std::move(made));
  }

  Status ingest(std::unique_ptr<BulkLoad> bulk_load) override {
    SHOAL_TRY(failed());
    const auto files = static_cast<RocksBulkLoad&>(*bulk_load).files();
    return files.empty() ? Status() : outcome(db_->IngestExternalFiles(files));
  }

  Status reclaim() override {
    SHOAL_TRY(failed());
    // A compaction would copy everything that the view still sees.
    if (uint64_t views = 0;
        db_->GetIntProperty(rocksdb::DB::Properties::kNumSnapshots, &views) && views > 0)
      return {Code::unavailable, "a view of the database is open"};
    rocksdb::CompactRangeOptions options;
    // Compactions during an earlier view may have moved garbage to the last level.
    if (durability_ == Durability::state)
      options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
    options.exclusive_manual_compaction = false;  // automatic compactions keep running
    for (auto* handle : handles_)
      SHOAL_TRY(to_status(db_->CompactRange(options, handle, nullptr, nullptr)));
    return {};
  }

  Status drop_files(Family family, std::string_view end) override {
    SHOAL_TRY(failed());
    const rocksdb::Slice last = slice(end);
    return to_status(
        rocksdb::DeleteFilesInRange(db_.get(), reader_.handle(family), nullptr, &last, false));
  }

  Status failed() const {
    Lock lock(failed_mutex_);
    return failed_;
  }
  // Includes errors of background jobs, which the next write or sync would return.
  bool has_failed() const {
    uint64_t errors = 0;
    return !failed().ok() ||
           (db_->GetIntProperty(rocksdb::DB::Properties::kBackgroundErrors, &errors) && errors > 0);
  }
  // A sync may run concurrently with writes. The first error of either is kept.
  Status outcome(const rocksdb::Status& status) {
    if (status.ok()) return {};
    Lock lock(failed_mutex_);
    return failed_ = failed_.ok() ? to_status(status) : failed_;
  }

  Result<uint64_t> disk_bytes() const override {
    uint64_t bytes = 0;
    std::error_code error;
    for (const auto& file : std::filesystem::directory_iterator(db_->GetName(), error))
      if (file.is_regular_file(error)) bytes += file.file_size(error);
    if (error) return Status(Code::internal, db_->GetName() + ": " + error.message());
    return bytes;
  }

  // Leaves out files that cannot be read; the scrub reports them.
  uint64_t bytes_saved_by_compression() const override {
    uint64_t saved = 0;
    for (auto* handle : handles_) {
      rocksdb::TablePropertiesCollection files;
      (void)db_->GetPropertiesOfAllTables(handle, &files);
      for (const auto& [name, file] : files)
        saved +=
            std::max(file->raw_key_size + file->raw_value_size, file->data_size) - file->data_size;
    }
    return saved;
  }

 private:
  std::unique_ptr<rocksdb::DB> db_;
  std::vector<rocksdb::ColumnFamilyHandle*> handles_;
  std::shared_ptr<rocksdb::Cache> cache_;  // the block cache
  Durability durability_;
  RocksReader reader_;
  std::atomic<uint64_t> bulk_loads_{0};
  mutable Mutex failed_mutex_;
  Status failed_ GUARDED_BY(failed_mutex_);  // the error that made the engine unusable
};

rocksdb::DBOptions db_options(Durability durability, const disk_pressure::DatabaseSizes& sizes) {
  rocksdb::DBOptions options;
  options.max_bgerror_resume_count = 0;  // an error is final, so RocksDB must not resume
  options.create_if_missing = true;
  options.create_missing_column_families = true;
  options.paranoid_checks = true;
  options.allow_concurrent_memtable_write = false;  // there is only one writer
  // A node has two of these databases, next to its pods, so each uses few resources.
  options.max_background_jobs = 2;
  options.max_open_files = 256;
  options.keep_log_file_num = 2;
  options.max_log_file_size = 1 << 20;
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  options.info_log_level = rocksdb::WARN_LEVEL;
  if (durability == Durability::log) {
    // A record that a crash left incomplete was never acknowledged and is removed. Damage before
    // that is an error: removing the records after it would silently lose votes and entries on
    // which other members rely.
    options.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
    options.max_total_wal_size = sizes.write_ahead_log;  // bounds the replay at start
  } else {
    options.atomic_flush = true;  // otherwise an index could differ from its objects after a crash
    // Only sync() makes data durable: a normal stop and a crash must have the same result.
    options.avoid_flush_during_shutdown = true;
  }
  return options;
}

std::shared_ptr<rocksdb::TableFactory> table_factory(const std::shared_ptr<rocksdb::Cache>& cache,
                                                     size_t block_bytes) {
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = cache;
  table.block_size = block_bytes;
  // Indexes and filters stay outside the cache. In such a small cache they would evict each other
  // (measured at 3,000 reads per second).
  table.cache_index_and_filter_blocks = false;
  return std::shared_ptr<rocksdb::TableFactory>(rocksdb::NewBlockBasedTableFactory(table));
}

// Some versions of RocksDB exceed max_compaction_bytes by default: a compaction into a file with a
// wide range of keys, such as the first snapshot of a node, rewrites everything in that range.
void keep_compactions_small(auto& options) {
  if constexpr (requires { options.ignore_max_compaction_bytes_for_input; })
    options.ignore_max_compaction_bytes_for_input = false;
}

rocksdb::ColumnFamilyOptions family_options(Durability durability,
                                            const std::shared_ptr<rocksdb::Cache>& cache,
                                            const disk_pressure::DatabaseSizes& sizes) {
  rocksdb::ColumnFamilyOptions options;
  // Everything is read from memory structures of our own; these buffers only batch writes.
  options.write_buffer_size =
      std::min<uint64_t>(sizes.file, durability == Durability::log ? 8 << 20 : 16 << 20);
  // Even a buffer with one entry takes a whole block, by default 1 MiB.
  options.arena_block_size = 128 << 10;
  // A compaction writes its result before it removes what it has read.
  options.target_file_size_base = sizes.file;
  options.max_bytes_for_level_base = sizes.first_level;
  options.max_compaction_bytes = sizes.compaction;
  keep_compactions_small(options);
  options.max_write_buffer_number = 3;
  // In the state, neighboring values are mostly versions of one object or pods of one workload. A
  // compressed log would fit into the first level, which is rewritten after each cut of the log.
  const bool compressed = durability == Durability::state;
  options.compression = compressed ? rocksdb::kLZ4Compression : rocksdb::kNoCompression;
  options.table_factory = table_factory(cache, 16 << 10);
  return options;
}

Status make_private(const std::string& directory) {
  std::error_code error;
  const bool made = std::filesystem::create_directories(directory, error);
  if (error)
    return {error.value() == ENOSPC ? Code::too_many_requests : Code::internal,
            directory + ": " + error.message()};
  if (::chmod(directory.c_str(), 0700) != 0)
    return {Code::internal, directory + ": cannot be made private"};
  // RocksDB syncs its own directory, but not the parent, which contains that directory's name.
  return made ? sync_directory(std::filesystem::path(directory).parent_path()) : Status();
}

// The space that opening a database needs at least. Without it, RocksDB in Debian fails an
// assertion.
constexpr uint64_t open_room_bytes = 512 << 10;

Status check_disk_space(const std::string& directory) {
  std::error_code error;
  const auto space = std::filesystem::space(directory, error);
  if (error || space.available >= open_room_bytes) return {};
  return {Code::too_many_requests, directory + ": no space left on device"};
}

// RocksDB locks an open database with this file, but not when it opens one for reading. The check
// uses a lock query, because closing the file would release a lock that this process holds itself.
bool is_locked(const std::string& directory) {
  const Fd fd(::open((directory + "/LOCK").c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd) return false;
  struct flock wanted_lock{};
  wanted_lock.l_type = F_WRLCK;
  wanted_lock.l_whence = SEEK_SET;
  return ::fcntl(fd.get(), F_GETLK, &wanted_lock) == 0 && wanted_lock.l_type != F_UNLCK;
}

// No other error of opening a database has the code `unavailable`.
Status check_unlocked(const std::string& directory) {
  if (!is_locked(directory)) return {};
  return {Code::unavailable, directory + ": another process holds its lock"};
}

// Removes the files of a BulkLoad whose process died.
void remove_bulk_loads(const std::string& directory) {
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(directory, ignored))
    if (entry.path().filename().string().starts_with(bulk_load_folder))
      std::filesystem::remove_all(entry.path(), ignored);
}

std::vector<rocksdb::ColumnFamilyDescriptor> descriptors_of(
    Durability durability, const std::shared_ptr<rocksdb::Cache>& cache,
    const disk_pressure::DatabaseSizes& sizes) {
  std::vector<rocksdb::ColumnFamilyDescriptor> descriptors;
  for (const auto* name : family_names)
    descriptors.emplace_back(name, family_options(durability, cache, sizes));
  // Only starts, snapshots and scrubs read objects, and they read all files anyway.
  auto& objects = descriptors[static_cast<size_t>(Family::objects)].options;
  objects.max_bytes_for_level_base *= sizes.objects_factor;
  objects.table_factory = table_factory(cache, 64 << 10);  // large blocks compress better
  const int more = static_cast<int>(sizes.objects_files_factor);
  objects.level0_file_num_compaction_trigger *= more;
  objects.level0_slowdown_writes_trigger *= more;
  objects.level0_stop_writes_trigger *= more;
  return descriptors;
}

disk_pressure::DatabaseSizes sizes_at(const std::string& directory) {
  std::error_code error;
  const auto space = std::filesystem::space(directory, error);
  return disk_pressure::database_sizes(error ? UINT64_MAX : space.capacity);
}

std::shared_ptr<rocksdb::Cache> make_cache() {
  return rocksdb::NewLRUCache(8 << 20);
}

// Opens the database, and creates what is missing. RocksDB writes and checks a file with all
// options for each family that DB::Open creates, which takes longer than the rest of the start. For
// those that are created together, it does so once. After an error the database is not closed, for
// the reason that ~RocksEngine gives.
rocksdb::Status open_or_create(const rocksdb::DBOptions& options, const std::string& directory,
                               const std::vector<rocksdb::ColumnFamilyDescriptor>& descriptors,
                               std::vector<rocksdb::ColumnFamilyHandle*>& handles,
                               rocksdb::DB*& db) {
  std::error_code error;
  if (std::filesystem::exists(directory + "/CURRENT", error))
    return rocksdb::DB::Open(options, directory, descriptors, &handles, &db);
  auto status = rocksdb::DB::Open(options, directory, {descriptors.front()}, &handles, &db);
  if (!status.ok()) return status;
  std::vector<rocksdb::ColumnFamilyHandle*> created;
  status = db->CreateColumnFamilies({descriptors.begin() + 1, descriptors.end()}, &created);
  handles.insert(handles.end(), created.begin(), created.end());
  return status;
}

}  // namespace

Result<std::unique_ptr<Engine>> read_rocks(const std::string& directory, Durability durability) {
  SHOAL_TRY(check_unlocked(directory));
  const auto sizes = sizes_at(directory);
  auto options = db_options(durability, sizes);
  options.create_if_missing = options.create_missing_column_families = false;
  const auto cache = make_cache();
  const auto descriptors = descriptors_of(durability, cache, sizes);
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  rocksdb::DB* db = nullptr;
  SHOAL_TRY(
      to_status(rocksdb::DB::OpenForReadOnly(options, directory, descriptors, &handles, &db)));
  return std::unique_ptr<Engine>(
      std::make_unique<RocksEngine>(db, std::move(handles), cache, durability));
}

Result<std::unique_ptr<Engine>> open_rocks(const std::string& directory, Durability durability) {
  SHOAL_TRY(make_private(directory));
  SHOAL_TRY(check_unlocked(directory));
  remove_bulk_loads(directory);
  SHOAL_TRY(check_disk_space(directory));
  const auto sizes = sizes_at(directory);
  const auto cache = make_cache();
  const auto descriptors = descriptors_of(durability, cache, sizes);
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  rocksdb::DB* db = nullptr;
  SHOAL_TRY(to_status(
      open_or_create(db_options(durability, sizes), directory, descriptors, handles, db)));
  return std::unique_ptr<Engine>(
      std::make_unique<RocksEngine>(db, std::move(handles), cache, durability));
}

}  // namespace shoal::engine
