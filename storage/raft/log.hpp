#pragma once
// Log: the sequence of log entries, whether or not they are already durable. The log keeps its tail
// in memory: all entries that are not yet saved or not yet committed, and a bounded cache of older
// ones. Earlier entries are read through LogReader. At all times, saving >= stable, committed >=
// applied and applying >= applied.
//
// Completed writes are identified by token, not by index and term. When entries are replaced while
// their write is in progress, that write no longer counts for them. A late completion therefore
// never confirms entries that the write did not contain (the ABA problem).

#include <algorithm>
#include <deque>
#include <optional>

#include "storage/raft/log_reader.hpp"
#include "storage/raft/types.hpp"

namespace shoal::raft {

class Log {
 public:
  struct Bounds {
    size_t cache_bytes_max;
    size_t apply_bytes_max;
  };
  Log(const LogReader& reader, LogIndex committed, LogIndex applied, Bounds bounds);

  LogIndex first_index() const;
  LogIndex last_index() const { return LogIndex{tail_first_.value + tail_.size() - 1}; }
  Term last_term() const;
  // The term of an entry or of the one before the first. Nothing if the entry was compacted or does
  // not exist.
  std::optional<Term> term(LogIndex index) const;
  bool matches(LogIndex index, Term term_there) const { return term(index) == term_there; }
  // True if a log whose last entry has this index and term is at least as new as this one.
  bool up_to_date(LogIndex last, Term last_term) const;
  // Entries [from, end), up to bytes_max but at least one. Nothing if `from` was compacted.
  std::optional<std::vector<Entry>> entries(LogIndex from, LogIndex end, size_t bytes_max) const;
  // Returns false while the reader loads the entries from this index on (LogReader::prefetch).
  bool prefetch(LogIndex from) const;
  // The highest index <= `from` whose term is <= `bound`. Up to there the two logs may agree.
  LogIndex agreement(LogIndex from, Term bound) const;
  // The size of the entries (after, last], with overhead. They must be in the tail.
  size_t bytes_between(LogIndex after, LogIndex last) const;
  // The snapshot that followers would be sent. It reaches at least to the beginning of the log.
  std::optional<SnapshotMeta> snapshot() const { return reader_->snapshot(); }

  // Appends an entry. If its index already exists, it replaces that entry and all later ones.
  // Committed entries are never replaced.
  void append(Entry entry);
  void commit_to(LogIndex index);
  // Starts the log again after a snapshot. The log can be read again once the snapshot is saved.
  void restore(const SnapshotMeta& snapshot);
  // Replaces only the state machine's state, by a snapshot whose last entry is committed. The log
  // stays.
  void adopt(const SnapshotMeta& snapshot);

  // take_unsaved() adds everything that must be written now to `save`. The caller must then call
  // mark_saving() with the token of that save, and saved() when it is durable.
  bool has_unsaved() const { return snapshot_unsaved_ || saving_ < last_index(); }
  void take_unsaved(Save& save);
  void mark_saving(SaveToken token);
  void saved(SaveToken token);

  // Stops applying before this entry, because the state machine cannot apply it. 0: continue. A
  // snapshot that contains the entry also ends the hold.
  void hold_from(LogIndex index) { held_at_ = index > applied_ ? index : LogIndex{}; }
  LogIndex held_at() const { return held_at_; }

  std::vector<Entry> take_apply();
  bool can_apply() const;
  void applied(LogIndex index);

  LogIndex stable() const { return stable_; }
  LogIndex committed() const { return committed_; }
  LogIndex applied() const { return applied_; }
  bool restoring() const { return restoring_.has_value(); }
  // True if the log begins after the last entry that the state contains: the state was lost, and
  // only a snapshot can replace it.
  bool state_missing() const { return state_missing_; }
  bool wants_state() const { return state_missing_ && !adopting_ && !restoring_; }
  // True if the snapshot's last entry is in this log and is written no later than the save that
  // installs the snapshot.
  bool can_adopt(const SnapshotMeta& snapshot) const {
    return wants_state() && snapshot.index <= std::min(committed_, saving_) &&
           matches(snapshot.index, snapshot.term);
  }

 private:
  struct Write {
    SaveToken token;
    LogIndex last;  // the last entry that is durable when the write completes
    // The index of the snapshot in this write; 0: none, or a newer one replaced it.
    LogIndex snapshot;
  };
  struct Batch {
    LogIndex last;
    size_t bytes;
  };
  const Entry& at(LogIndex index) const { return tail_[index.value - tail_first_.value]; }
  void truncate_from(LogIndex index);
  LogIndex apply_limit() const;
  void evict();

  const LogReader* reader_;
  Bounds bounds_;
  std::deque<Entry> tail_;
  LogIndex tail_first_;
  size_t tail_bytes_ = 0;
  std::optional<SnapshotMeta> restoring_;  // a snapshot that replaces the log, until it is saved
  // A snapshot that replaces only the state, until it is saved.
  std::optional<SnapshotMeta> adopting_;
  bool snapshot_unsaved_ = false;  // true until that snapshot is handed out in a Save
  bool state_missing_ = false;
  bool unreadable_ = false;  // the reader failed to return an entry; nothing more is applied
  std::deque<Write> writes_;
  LogIndex saving_;
  LogIndex stable_;
  LogIndex committed_;
  LogIndex applying_;
  LogIndex applied_;
  LogIndex held_at_;
  std::deque<Batch> batches_;  // handed to the applier
  size_t batch_bytes_ = 0;
};

}  // namespace shoal::raft
