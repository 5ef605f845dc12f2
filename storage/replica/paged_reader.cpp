#include "storage/replica/paged_reader.hpp"

namespace shoal::replica {

void PagedReader::offer(Page page, const std::function<void()>& use) {
  loading_.erase(page.from);
  offered_ = std::move(page);
  use();
  offered_.reset();
}

// An empty page counts for its first index, so that Raft learns of the failure.
bool PagedReader::is_offered(LogIndex index) const {
  if (!offered_ || index < offered_->from) return false;
  return index == offered_->from || index.value - offered_->from.value < offered_->entries.size();
}

// If too many pages are loading, Raft asks again when one of them has arrived.
bool PagedReader::prefetch(LogIndex from, LogIndex end) const {
  if (is_offered(from)) return true;
  if (loading_.size() < log_pages_loading_max && loading_.insert(from).second)
    executor_.post([&disk = disk_, loaded = loaded_, from, end] {
      loaded({from, disk.entries(from, end, log_page_bytes)});
    });
  return false;
}

std::vector<raft::Entry> PagedReader::entries(LogIndex from, LogIndex end, size_t bytes_max) const {
  if (!is_offered(from)) return disk_.entries(from, end, bytes_max);
  std::vector<raft::Entry> taken;
  size_t bytes = 0;
  for (const raft::Entry& entry : offered_->entries) {
    if (entry.index < from) continue;
    bytes += raft::entry_size(entry);
    if (entry.index >= end || (!taken.empty() && bytes > bytes_max)) break;
    taken.push_back(entry);
  }
  return taken;
}

}  // namespace shoal::replica
