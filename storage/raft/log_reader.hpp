#pragma once
// LogReader: Raft's read access to the durable log. The storage layer implements it. Raft asks only
// for entries that were reported as saved, so a reader never sees a write in progress. It is called
// on Raft's thread. Raft keeps the newest entries in a bounded cache of its own.

#include <optional>
#include <vector>

#include "storage/raft/types.hpp"

namespace shoal::raft {

class LogReader {
 public:
  virtual ~LogReader() = default;
  // The index of the first entry that is still kept: the one after the last compaction or installed
  // snapshot. 1 in a new log.
  virtual LogIndex first_index() const = 0;
  // The last durable entry; first_index() - 1 when there is none.
  virtual LogIndex last_index() const = 0;
  // The term of an entry in [first_index() - 1, last_index()]; nothing outside that range.
  virtual std::optional<Term> term(LogIndex index) const = 0;
  // Entries [from, end), up to bytes_max but at least one. Empty if `from` was compacted or cannot
  // be read. In the latter case the implementation also reports the error to the owner of the disk,
  // who stops this member.
  virtual std::vector<Entry> entries(LogIndex from, LogIndex end, size_t bytes_max) const = 0;
  // Raft calls this before it reads committed entries [from, end) to apply or replicate them. A
  // reader that would have to wait for the disk returns false and begins to load them. Its owner
  // then calls Raft::entries_loaded().
  virtual bool prefetch(LogIndex from, LogIndex end) const { return true; }
  // The snapshot that a follower would be sent now; its index is at least first_index() - 1.
  // Nothing: try again later. A new member always needs a snapshot first, even if the log is
  // complete, because only the snapshot contains the membership.
  virtual std::optional<SnapshotMeta> snapshot() const = 0;
};

}  // namespace shoal::raft
