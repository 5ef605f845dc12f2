#pragma once
// WatchWindow: the changes of the last minutes, in order. Watches start from it and follow it. One
// thread, the applier's, adds and removes changes. Any thread may read; it holds a lock only to
// copy a few pointers. The content depends only on the log, because compaction records determine
// where the window begins (the horizon). All replicas therefore have the same window, and a client
// can continue a watch on another node.

#include <deque>
#include <memory>
#include <string_view>
#include <vector>

#include "schema/base/mutex.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "storage/store/object.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::store {

// A change, with the revisions of its transaction.
struct HistoryEntry {
  Change change;
  Revision first_of_transaction;
  Revision transaction_last;
  WallTime time{};  // the timestamp of its entry
};

struct Changes {
  std::vector<Change> changes;  // with the requested prefix, sorted by revision
  // The last revision that was searched; continue from here. Always the end of a transaction.
  Revision through;
  WallTime time{};  // the timestamp of the entry with revision `through`
};

class WatchWindow {
 public:
  WatchWindow();
  ~WatchWindow();

  // Returns the changes after revision `after` whose key starts with `prefix`. Searches about
  // `examined_max` changes and stops at the end of a transaction. If `after` is inside a
  // transaction, the rest of that transaction comes first. Without new changes, `through` is
  // `after` or last(). Code::expired: `after` is below the horizon.
  [[nodiscard]] Result<Changes> changes_since(Revision after, std::string_view prefix,
                                              size_t examined_max = 1024) const;
  // The same for several resources. The result may also contain changes of other resources.
  [[nodiscard]] Result<Changes> changes_of(const ResourceFilter& wanted, Revision after,
                                           size_t examined_max = 1024) const;

  // For a list at an earlier revision: returns each key under `prefix` that was changed after `at`,
  // in key order, with the object as it was at that revision (null: it did not exist).
  // Code::expired: `at` is below the horizon or inside a transaction.
  [[nodiscard]] Result<std::vector<std::pair<std::string, ObjectPtr>>> undo_since(
      Revision at, std::string_view prefix) const;

  Revision horizon() const;  // changes up to this revision are deleted
  Revision last() const;
  size_t bytes() const;  // size of keys and bodies
  size_t count() const;

  // Returns the horizon that removes every change up to `old`, and then the oldest ones until at
  // most `bytes_max` are left; 0: there is nothing to remove. Always the end of a transaction. The
  // leader proposes it.
  Revision horizon_due(Revision old, size_t bytes_max) const;

  // Called only by the applier.
  void append(std::vector<HistoryEntry> recorded);      // whole transactions, sorted by revision
  std::vector<HistoryEntry> compact(Revision horizon);  // returns the deleted changes
  void reset(Revision horizon);  // deletes everything; the window begins after `horizon`

 private:
  struct Chunk;
  using ChunkPtr = std::shared_ptr<Chunk>;
  struct Reading {
    std::vector<ChunkPtr> chunks;  // the chunks that may contain the wanted resources
    Revision last;                 // the last revision that they cover, at the end of a transaction
    WallTime last_time{};
    bool expired = false;
  };
  Reading chunks_after(const ResourceFilter& wanted, Revision after, size_t examined_max) const;
  Result<Changes> read(const ResourceFilter& wanted, std::string_view prefix, Revision after,
                       size_t examined_max) const;
  size_t first_after(Revision after) const REQUIRES(mutex_);

  mutable Mutex mutex_;
  std::deque<ChunkPtr> chunks_ GUARDED_BY(mutex_);
  Revision horizon_ GUARDED_BY(mutex_);
  Revision last_ GUARDED_BY(mutex_);
  WallTime last_time_ GUARDED_BY(mutex_){};
  size_t bytes_ GUARDED_BY(mutex_) = 0;
  size_t count_ GUARDED_BY(mutex_) = 0;
};

}  // namespace shoal::store
