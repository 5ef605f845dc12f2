#pragma once
// PagedReader loads old entries for Raft on an executor, one page at a time, so that a slow disk
// delays neither heartbeats nor new entries. It keeps a page only while Raft reads it. Belongs to
// the Raft actor.

#include <functional>
#include <set>

#include "schema/base/executor.hpp"
#include "storage/raft/log_reader.hpp"

namespace shoal::replica {

inline constexpr size_t log_page_bytes = 1u << 20;
inline constexpr size_t log_pages_loading_max = 8;

class PagedReader final : public raft::LogReader {
 public:
  struct Page {
    LogIndex from;
    std::vector<raft::Entry> entries;  // none if they were compacted or cannot be read
  };
  // `loaded` runs on the executor, and must pass the page to the thread that calls offer().
  PagedReader(const raft::LogReader& disk, Executor& executor, std::function<void(Page)> loaded)
      : disk_(disk), executor_(executor), loaded_(std::move(loaded)) {}

  // The page can be read while `use` runs.
  void offer(Page page, const std::function<void()>& use);

  LogIndex first_index() const override { return disk_.first_index(); }
  LogIndex last_index() const override { return disk_.last_index(); }
  std::optional<Term> term(LogIndex index) const override { return disk_.term(index); }
  std::optional<raft::SnapshotMeta> snapshot() const override { return disk_.snapshot(); }
  bool prefetch(LogIndex from, LogIndex end) const override;
  // Reads from the disk unless the offered page contains `from`.
  std::vector<raft::Entry> entries(LogIndex from, LogIndex end, size_t bytes_max) const override;

 private:
  bool is_offered(LogIndex index) const;

  const raft::LogReader& disk_;
  Executor& executor_;
  const std::function<void(Page)> loaded_;
  mutable std::set<LogIndex> loading_;  // the first index of each page
  std::optional<Page> offered_;
};

}  // namespace shoal::replica
