#pragma once
// StateStore: stores the state of a Store in an engine of Durability::state. It collects the
// effects of applied entries in memory, and each flush passes them to the engine as one batch,
// together with the applied index. Changes that were not flushed before a crash are applied again
// from the log, so the log may be compacted only up to last_flushed_applied().
//
// Threads: one thread, the applier's, calls all functions, with these exceptions: end_flush() and
// reclaim() may run on another thread, and any thread may call begin_import(), cursor(), check()
// and the functions that read an atomic. An error is final: the owner must close the engine, open
// it again and load.

#include <atomic>
#include <memory>
#include <optional>
#include <string_view>

#include "schema/base/mutex.hpp"
#include "storage/engine/engine.hpp"
#include "storage/store/store.hpp"

namespace shoal::store {

// A chunk of an export ends after the pair that reaches this size.
inline constexpr size_t chunk_bytes_max = 1u << 20;
inline constexpr size_t chunk_last_at = 8;  // offset of the byte that marks the last chunk
inline constexpr size_t flush_due_bytes = 16u << 20;
// A reclaim needs garbage_bytes_min of garbage while space is low. At other times it needs
// garbage_bytes_always, and at least as much garbage as stored data.
inline constexpr uint64_t garbage_bytes_min = 4u << 20;
inline constexpr uint64_t garbage_bytes_always = 64u << 20;
// If this many bytes are waiting for a flush, write() passes them to the engine itself.
inline constexpr size_t spill_due_bytes = flush_due_bytes + flush_due_bytes / 2;

// The last entry that a snapshot contains. Sent before the chunks, so that the receiver can check
// whether it wants the snapshot.
struct SnapshotHead {
  LogIndex applied;
  Term term;
  bool operator==(const SnapshotHead&) const = default;
};

// A consistent export of the state, in chunks of limited size, each with a checksum. Holds a view
// of the engine.
class SnapshotSource {
 public:
  virtual ~SnapshotSource() = default;
  virtual const SnapshotHead& head() const = 0;
  // Returns chunk `number`, counted from 0. Chunks must be read in order; the last one may be read
  // again. Returns empty Bytes after the last chunk.
  [[nodiscard]] virtual Result<Bytes> chunk(uint64_t number) = 0;
};

class ContentReader;
class UnwrittenChanges;

// Receives a snapshot. It checks each chunk, writes it to disk next to the current state, which
// stays unchanged, and decodes it into Content, so that the snapshot need not be read again when it
// is installed. If it is not installed, the destructor deletes it. Used by one thread at a time.
class SnapshotSink {
 public:
  SnapshotSink(const SnapshotHead& head, std::unique_ptr<engine::BulkLoad> bulk_load);
  ~SnapshotSink();
  const SnapshotHead& head() const { return head_; }
  // Adds chunks in order; a chunk that was added before is ignored. bad_request: the chunk is
  // damaged or out of order; the caller may send the right one. Other errors are final; invalid:
  // the sender's data is damaged.
  [[nodiscard]] Status add(uint64_t number, const Bytes& chunk);
  bool complete() const { return complete_; }

 private:
  friend class StateStore;
  [[nodiscard]] Status add_pair(engine::Family family, std::string_view key,
                                std::string_view value);
  [[nodiscard]] Status finish();

  SnapshotHead head_;
  std::unique_ptr<engine::BulkLoad> bulk_load_;
  std::unique_ptr<ContentReader> reader_;
  std::optional<Content> content_;  // set when complete
  uint64_t next_ = 0;
  uint64_t bytes_ = 0;  // of keys and values
  bool complete_ = false;
  Status fault_;
};

class StateStore {
 public:
  explicit StateStore(std::unique_ptr<engine::Engine> engine, size_t spill_bytes = spill_due_bytes);
  ~StateStore();

  // Loads and checks the stored state. The Content is empty if the disk is empty or if an import
  // was interrupted; another node must then send its state.
  [[nodiscard]] Result<Content> load();

  [[nodiscard]] Status write(const Applied& applied);
  [[nodiscard]] Status flush();  // blocks until everything is on disk
  // flush() in two steps. begin_flush() returns the last entry that was written. end_flush() does
  // the work and blocks; it may run on another thread while writes continue.
  [[nodiscard]] LogIndex begin_flush();
  [[nodiscard]] Status end_flush(LogIndex reached);
  LogIndex last_flushed_applied() const { return LogIndex{flushed_.load()}; }
  size_t unflushed_bytes() const { return unflushed_.load(); }  // call flush() at flush_due_bytes

  // Reading the export fails if the disk cannot be read or the data is damaged.
  [[nodiscard]] Result<std::unique_ptr<SnapshotSource>> export_snapshot();

  // For the scrub; thread safe. check() verifies the data from the position of `cursor` on, and
  // returns how many bytes it has read. It returns the error `damaged` if it finds damage.
  engine::ScanCursor cursor() const;
  [[nodiscard]] Result<size_t> check(engine::ScanCursor& cursor, size_t bytes_max) const;

  // May be called by any thread. The sink must be destroyed before this object.
  [[nodiscard]] Result<std::unique_ptr<SnapshotSink>> begin_import(const SnapshotHead& head);
  // Replaces the state with a complete snapshot. When it returns, the new state is on disk; only
  // then may the log be compacted and the snapshot be acknowledged. Returns the new content.
  // After a crash during the call, the state may be the old one, the new one or empty. bad_request:
  // chunks are missing, and nothing has changed.
  [[nodiscard]] Result<Content> finish_import(std::unique_ptr<SnapshotSink> sink);

  [[nodiscard]] Result<uint64_t> disk_bytes() const;
  // Returns the bytes that a reclaim may free, counted before compression. Thread safe.
  uint64_t garbage_bytes() const;
  // Whether a reclaim is worth rewriting the files, with and without a shortage of space.
  bool holds_garbage() const;
  bool is_mostly_garbage() const;
  [[nodiscard]] Status reclaim();  // see engine::Engine::reclaim

 private:
  [[nodiscard]] Status spill();

  std::unique_ptr<engine::Engine> engine_;
  size_t spill_bytes_;
  Mutex spill_mutex_;  // held from taking unwritten_ until the engine has the batch
  Status fault_ GUARDED_BY(spill_mutex_);  // of a failed batch; final
  Mutex unwritten_mutex_;
  std::unique_ptr<UnwrittenChanges> unwritten_ GUARDED_BY(unwritten_mutex_);
  size_t unwritten_bytes_ GUARDED_BY(unwritten_mutex_) = 0;
  LogIndex written_;  // used by the applier
  std::atomic<uint64_t> flushed_{0};
  std::atomic<size_t> unflushed_{0};
  std::atomic<int64_t> stored_{0};    // approximate bytes of all versions and records
  std::atomic<uint64_t> residue_{0};  // garbage that the last reclaim left
};

// The keys of the family `meta` in the state database, and the format of their values.
namespace meta_key {
// SnapshotHead: the last entry that the state contains.
inline constexpr std::string_view applied = "applied";
// SnapshotHead: an import has begun but not finished.
inline constexpr std::string_view importing = "importing";
}  // namespace meta_key

Bytes print_head(const SnapshotHead& head);
std::optional<SnapshotHead> parse_head(std::string_view value);

// Returns the head of a database. Nothing if the database is empty or an import was interrupted.
[[nodiscard]] Result<std::optional<SnapshotHead>> read_head(const engine::Reader& reader);

}  // namespace shoal::store
