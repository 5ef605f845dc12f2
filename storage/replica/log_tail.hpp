#pragma once
// LogTail: decides where the log may be compacted, so that about a given number of bytes is kept.
// The number of entries does not limit the size, because entries have between a few bytes and
// several megabytes. Marks are set at applied entries at intervals, and the log is compacted at a
// mark. Pure. Sizes are in bytes.

#include <cstddef>
#include <cstdint>
#include <deque>

#include "schema/base/ids.hpp"

namespace shoal::replica {

class LogTail {
 public:
  // Adds entries that were applied, in order. Entries that are applied again after a start are
  // counted once.
  void grow(LogIndex upto, size_t bytes);
  size_t since_mark() const { return written_ - (marks_.empty() ? 0 : marks_.back().written); }
  void mark(LogIndex at) { marks_.push_back({at, written_}); }
  // Returns the newest mark up to `applied` that is followed by at least `kept` bytes; 0: none.
  // Forgets older marks.
  LogIndex cut(size_t kept, LogIndex applied);

 private:
  struct Mark {
    LogIndex at;
    size_t written;  // the sum of all sizes up to this mark
  };
  LogIndex upto_;
  size_t written_ = 0;
  std::deque<Mark> marks_;
};

}  // namespace shoal::replica
