#pragma once
// LogStore: stores Raft's log, its hard state and the member's id in an Engine of Durability::log.
// Each Save of Raft is one synced batch. Raft reads the log through the LogReader interface.
//
// Threads: one thread calls save(), install_snapshot() and compact(). Any thread may call the other
// functions. Errors are final, like those of the engine: the owner must close the log and open it
// again. Each entry has a checksum over its term, kind and payload. If an entry is damaged or
// missing, open() fails (engine::damaged); damage that is found later is reported to
// on_unreadable().

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <span>

#include "schema/base/mutex.hpp"
#include "storage/engine/engine.hpp"
#include "storage/raft/log_reader.hpp"

namespace shoal::log {

// Size of the newest entries, which are kept in memory for readers.
inline constexpr size_t tail_bytes_max = 16u << 20;

// The metadata of an open log.
struct LogState {
  MemberId member;
  raft::HardState hard_state;
  LogIndex first;  // the first entry that is still kept
  LogIndex last;   // first - 1 if the log is empty
};

// open() divides the log into steps of at least step_bytes. `bytes` is the size (raft::entry_size)
// of the entries after the previous step, up to `upto`.
struct LogStep {
  LogIndex upto;
  size_t bytes;
};
inline constexpr size_t step_bytes = 64u << 10;

class LogStore : public raft::LogReader {
 public:
  // An empty log gets the id `fresh_member`, which must be 64 random bits. An existing log keeps
  // its id.
  [[nodiscard]] static Result<std::unique_ptr<LogStore>> open(
      std::unique_ptr<engine::Engine> engine, MemberId fresh_member);
  ~LogStore() override;

  LogState state() const;
  std::vector<LogStep> take_steps() { return std::move(steps_); }  // empty after the first call

  // `callback` is called on the reader's thread when an entry that should exist cannot be read. If
  // it is damaged, engine::is_damaged is true for the Status. Must be set before the first read.
  void on_unreadable(std::function<void(const Status&)> callback) {
    unreadable_ = std::move(callback);
  }

  // For the scrub: check() verifies the entries from the position of `cursor` on, and returns how
  // many bytes it has read. It returns the error `damaged` if it finds damage.
  engine::ScanCursor cursor() const;
  [[nodiscard]] Result<size_t> check(engine::ScanCursor& cursor, size_t bytes_max) const;

  // Writes a Save in one synced batch. If save.snapshot is set, calls install_snapshot() first. New
  // entries replace those in the log from the first new one's index on, which must be between
  // first_index and last_index + 1. If only the commit index has changed, it is written with the
  // next batch.
  [[nodiscard]] Status save(const raft::Save& save);
  // Writes several Saves, without snapshots, in one batch with one sync. The result is the same as
  // if they were written one after the other.
  [[nodiscard]] Status save(std::span<const raft::Save> saves);

  // Makes the log start after the snapshot. The state machine must already have installed and
  // synced it. Later entries are kept if the log contains the snapshot's last entry with the same
  // term.
  // Has no effect if repeated.
  [[nodiscard]] Status install_snapshot(const raft::SnapshotMeta& meta);

  // Must be called before the state of a snapshot is written. If a crash interrupts the
  // installation, the next start finds the snapshot's membership here.
  [[nodiscard]] Status expect_snapshot(const raft::SnapshotMeta& meta);
  [[nodiscard]] Result<std::optional<raft::SnapshotMeta>> expected_snapshot() const;

  // Deletes the entries up to `index`, but only those up to `flushed`, the last entry that is
  // durable in the state database. `meta` is the membership as of `index`; the next start needs it.
  [[nodiscard]] Status compact(LogIndex index, LogIndex flushed, const raft::SnapshotMeta& meta);

  // Whether entries may have been dropped since the last reclaim. Thread safe.
  bool holds_garbage() const { return cut_; }
  [[nodiscard]] Status reclaim();  // see engine::Engine::reclaim

  // The membership as of first_index - 1; nothing for a log that starts at 1.
  std::optional<raft::SnapshotMeta> start_meta() const;
  // Sets the snapshot that snapshot() returns, which Raft offers to followers.
  void offer_snapshot(std::optional<raft::SnapshotMeta> meta);

  // LogReader
  LogIndex first_index() const override;
  LogIndex last_index() const override;
  std::optional<Term> term(LogIndex index) const override;
  std::vector<raft::Entry> entries(LogIndex from, LogIndex end, size_t bytes_max) const override;
  std::optional<raft::SnapshotMeta> snapshot() const override;

 private:
  struct Loaded {
    LogState state;
    std::map<uint64_t, Term> terms;
    std::optional<raft::SnapshotMeta> start_meta;
    std::vector<LogStep> steps;
  };
  LogStore(std::unique_ptr<engine::Engine> engine, Loaded loaded);
  [[nodiscard]] static Result<Loaded> load(engine::Engine& engine, MemberId fresh_member);
  [[nodiscard]] static Status load_entries(const engine::Engine& engine, Loaded& loaded);
  // Adds the changes of `save` to the batch. `reached` is the state of the log after all changes so
  // far.
  [[nodiscard]] static Status gather(const raft::Save& save, LogState& reached,
                                     engine::WriteBatch& batch, bool& promise);
  void remember(const std::vector<raft::Entry>& entries) REQUIRES(mutex_);
  void forget_from(LogIndex index) REQUIRES(mutex_);
  void forget_below(LogIndex first) REQUIRES(mutex_);
  [[nodiscard]] Status start_at(LogIndex first, const raft::SnapshotMeta& meta, bool keep_rest);
  std::optional<Term> term_locked(LogIndex index) const REQUIRES(mutex_);
  bool should_hold(LogIndex index) const;
  // Reads entries from memory. Returns false if `from` is not in memory.
  bool read_tail(LogIndex from, LogIndex& end,
                 const std::function<bool(const raft::Entry&)>& take) const;

  std::unique_ptr<engine::Engine> engine_;
  std::function<void(const Status&)> unreadable_;
  std::vector<LogStep> steps_;
  std::atomic<bool> cut_{true};
  mutable Mutex mutex_;
  LogState state_ GUARDED_BY(mutex_);
  std::map<uint64_t, Term> terms_
      GUARDED_BY(mutex_);  // for each run of entries with the same term: its first index
  std::map<uint64_t, raft::Entry> tail_ GUARDED_BY(mutex_);  // the newest entries
  size_t tail_bytes_ GUARDED_BY(mutex_) = 0;
  std::optional<raft::SnapshotMeta> start_meta_ GUARDED_BY(mutex_);
  std::optional<raft::SnapshotMeta> offered_ GUARDED_BY(mutex_);
};

}  // namespace shoal::log
