// A replica that is held before a log entry, because applying it crashed the process several times.
#include "storage/replica/disk.hpp"
#include "storage/replica/skip.hpp"

namespace shoal::replica {
namespace {

constexpr size_t seek_bytes_max = 1u << 20;  // size of one read

}  // namespace

void Disk::begin_held() {
  if (!parts_.page || parts_.witness) return;
  parts_.page->end(store_.applied());
  hold(parts_.page->held_at());
  sought_ = held_at();
}

void Disk::seek_skip(uint64_t generation, LogIndex readable, std::function<void(bool)> done) {
  post(parts_.apply_executor, [this, generation, readable, done = std::move(done)] {
    if (!current(generation)) return;
    const auto held = held_at();
    const bool found = held && find_skip(held, readable);
    if (found) {
      skips_ = held.value;
      store_.skip(held);
      hold({});
    }
    done(found || !held);
  });
}

// The state knows about a skip only when it reaches the record, which follows the entry.
bool Disk::is_skipping(LogIndex entry) const {
  return entry && (skips_ == entry.value || store_.snapshot().skipped(entry));
}

// Searches each entry only once.
bool Disk::find_skip(LogIndex held, LogIndex readable) {
  // The cluster epoch that leaders put into entries: that of the state. A new epoch begins with a
  // state that contains it, so it cannot change between the held entry and the skip record.
  const auto epoch = store_.snapshot().cluster_epoch();
  while (sought_ < readable) {
    const auto page = parts_.log->entries(sought_.next(), readable.next(), seek_bytes_max);
    if (page.empty()) return false;  // it cannot be read now; the search is repeated later
    for (const auto& entry : page)
      if (entry.kind == raft::EntryKind::normal && skips(entry.data, epoch, held)) return true;
    sought_ = page.back().index;
  }
  return false;
}

}  // namespace shoal::replica
