// The part of Disk that frees space when the disk is almost full.

#include "storage/replica/disk.hpp"

namespace shoal::replica {

void Disk::free_disk_space() {
  if (freeing_disk_space_.exchange(true)) return;
  post(parts_.apply_executor, [this] {
    if (!compact_early()) {
      freeing_disk_space_ = false;
      return;
    }
    // Runs after the flush. The log is truncated later on its own executor, and the next step
    // shrinks its files.
    post(parts_.flush_executor ? parts_.flush_executor : parts_.apply_executor, [this] {
      reclaim();
      freeing_disk_space_ = false;
    });
  });
}

// Flushes the state and truncates the log, even if little was written, because the space of deleted
// objects cannot be freed before that. Returns false if there is nothing to free.
bool Disk::compact_early() {
  if (flushing_ || !state_fault_.ok() || !applied_membership_) return false;
  const auto applied = store_.applied();
  const auto kept = parts_.log_kept.short_bytes;
  if (tail_.since_mark() >= kept / 2) tail_.mark(applied);
  const auto cut = tail_.cut(kept, applied);
  const bool cuts = cut && cut >= parts_.log->first_index();
  if (!cuts && !parts_.log->holds_garbage() && !parts_.state->holds_garbage()) return false;
  begin_flush(cut, *applied_membership_);
  return true;
}

// An error here means a lack of space or an open export, not damaged data. The next step tries
// again.
void Disk::reclaim() {
  if (parts_.log->holds_garbage())
    (void)parts_.log->reclaim();
  else if (parts_.state->holds_garbage())
    (void)parts_.state->reclaim();
}

}  // namespace shoal::replica
