#include "storage/store/watch_window.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <utility>

#include "schema/base/check.hpp"
#include "storage/planted/marks.hpp"
#include "storage/planted/planted.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::store {
namespace {

constexpr size_t chunk_changes = 256;
constexpr size_t change_overhead = 64;  // counted for each change, in addition to key and body

size_t logical_bytes(const Change& change) {
  const auto& object = change.after ? change.after : change.before;
  return change_overhead + (object ? object->key.size() : 0) +
         (change.after ? body_size(*change.after) : 0);
}

}  // namespace

// Chunks are filled from the front. Slots below `filled` never change, so they are read without the
// lock.
struct WatchWindow::Chunk {
  std::array<HistoryEntry, chunk_changes> slots;
  std::array<uint16_t, chunk_changes> resources;  // ResourceFilter::bit_of the slots' keys
  ResourceFilter all;  // the resources of all slots; protected by the lock
  std::atomic<size_t> filled{0};
  size_t dropped = 0;  // compacted slots at the front; changed by the applier, under the lock
  const HistoryEntry& newest() const { return slots[filled - 1]; }
  Revision last() const { return newest().change.revision; }
  size_t first_after(Revision after, size_t end) const {
    const auto is_old = [&](const HistoryEntry& slot) { return slot.change.revision <= after; };
    return std::partition_point(slots.begin(), slots.begin() + end, is_old) - slots.begin();
  }
};

WatchWindow::WatchWindow() = default;
WatchWindow::~WatchWindow() = default;

size_t WatchWindow::first_after(Revision after) const {
  const auto at = std::partition_point(chunks_.begin(), chunks_.end(),
                                       [&](const ChunkPtr& c) { return c->last() <= after; });
  return static_cast<size_t>(at - chunks_.begin());
}

WatchWindow::Reading WatchWindow::chunks_after(const ResourceFilter& wanted, Revision after,
                                               size_t examined_max) const {
  Lock lock(mutex_);
  Reading reading{{}, last_, last_time_, after < horizon_};
  mark(planted::Mark::watch_behind_compaction, reading.expired);
  if (planted::on(planted::Bug::watch_skips_at_compaction)) reading.expired = false;
  if (reading.expired) return reading;
  // Takes one chunk more than requested, because reading begins in the middle of the first one. If
  // the last chunk ends inside a transaction, the following ones are taken up to the end of that
  // transaction.
  size_t held = 0;
  for (size_t at = first_after(after); at < chunks_.size(); ++at) {
    if (held > examined_max + chunk_changes) {
      const auto& before = chunks_[at - 1]->newest();
      if (before.transaction_last == before.change.revision) {
        reading.last = before.change.revision;
        reading.last_time = before.time;
        break;
      }
    }
    if (!chunks_[at]->all.meet(wanted)) continue;
    reading.chunks.push_back(chunks_[at]);
    held += chunks_[at]->filled;
  }
  return reading;
}

Result<Changes> WatchWindow::changes_since(Revision after, std::string_view prefix,
                                           size_t examined_max) const {
  return read(ResourceFilter::of(prefix), prefix, after, examined_max);
}

Result<Changes> WatchWindow::changes_of(const ResourceFilter& wanted, Revision after,
                                        size_t examined_max) const {
  return read(wanted, "", after, examined_max);
}

Result<Changes> WatchWindow::read(const ResourceFilter& wanted, std::string_view prefix,
                                  Revision after, size_t examined_max) const {
  const auto reading = chunks_after(wanted, after, examined_max);
  if (reading.expired)
    return Status(Code::expired, "The resourceVersion for the provided watch is too old.");
  Changes out{{}, std::max(after, reading.last), reading.last_time};
  size_t examined = 0;
  for (const auto& chunk : reading.chunks) {
    for (size_t end = chunk->filled, i = chunk->first_after(after, end); i < end; ++i) {
      const auto& slot = chunk->slots[i];
      if (slot.change.revision > reading.last) return out;
      const bool matches = wanted.has(chunk->resources[i]);
      if (matches && slot.change.key().starts_with(prefix)) out.changes.push_back(slot.change);
      if (++examined >= examined_max && slot.change.revision == slot.transaction_last) {
        out.through = slot.change.revision;
        out.time = slot.time;
        return out;
      }
    }
  }
  return out;
}

Result<std::vector<std::pair<std::string, ObjectPtr>>> WatchWindow::undo_since(
    Revision at, std::string_view prefix) const {
  const auto reading = chunks_after(ResourceFilter::all(), at, SIZE_MAX / 2);
  const Status expired(Code::expired, "The provided resource version is no longer available.");
  if (reading.expired || at > reading.last) return expired;
  std::map<std::string, ObjectPtr> was;
  bool first = true;
  for (const auto& chunk : reading.chunks) {
    for (size_t i = 0, end = chunk->filled; i < end; ++i) {
      const auto& slot = chunk->slots[i];
      if (slot.change.revision <= at || slot.change.revision > reading.last) continue;
      if (first && slot.first_of_transaction <= at) return expired;
      first = false;
      const auto& key = slot.change.key();
      if (key.starts_with(prefix)) was.emplace(key, slot.change.before);
    }
  }
  return std::vector<std::pair<std::string, ObjectPtr>>(was.begin(), was.end());
}

Revision WatchWindow::horizon() const {
  Lock lock(mutex_);
  return horizon_;
}
Revision WatchWindow::last() const {
  Lock lock(mutex_);
  return last_;
}
size_t WatchWindow::bytes() const {
  Lock lock(mutex_);
  return bytes_;
}
size_t WatchWindow::count() const {
  Lock lock(mutex_);
  return count_;
}

Revision WatchWindow::horizon_due(Revision old, size_t bytes_max) const {
  Lock lock(mutex_);
  Revision due;
  size_t bytes = bytes_;
  for (const auto& chunk : chunks_) {
    for (size_t i = chunk->dropped, end = chunk->filled; i < end; ++i) {
      const auto& slot = chunk->slots[i];
      if (slot.change.revision > old && bytes <= bytes_max) return due;
      bytes -= std::min(bytes, logical_bytes(slot.change));
      if (slot.change.revision == slot.transaction_last) due = slot.transaction_last;
    }
  }
  return due;
}

void WatchWindow::append(std::vector<HistoryEntry> recorded) {
  Lock lock(mutex_);
  for (auto& one : recorded) {
    if (chunks_.empty() || chunks_.back()->filled == chunk_changes)
      chunks_.push_back(std::make_shared<Chunk>());
    bytes_ += logical_bytes(one.change);
    ++count_;
    last_ = one.change.revision;
    last_time_ = one.time;
    auto& chunk = *chunks_.back();
    chunk.all.add(ResourceFilter::of(one.change.key()));
    chunk.resources[chunk.filled] = ResourceFilter::bit_of(one.change.key());
    chunk.slots[chunk.filled] = std::move(one);
    chunk.filled.fetch_add(1, std::memory_order_release);
  }
}

std::vector<HistoryEntry> WatchWindow::compact(Revision horizon) {
  Lock lock(mutex_);
  std::vector<HistoryEntry> out;
  horizon_ = std::max(horizon_, horizon);
  last_ = std::max(last_, horizon_);
  while (!chunks_.empty()) {
    auto& chunk = *chunks_.front();
    while (chunk.dropped < chunk.filled && chunk.slots[chunk.dropped].change.revision <= horizon_) {
      // The slot is copied and not moved, because a reader may be using it. The chunk is removed
      // when all of its slots are compacted.
      out.push_back(chunk.slots[chunk.dropped++]);
      bytes_ -= logical_bytes(out.back().change);
      --count_;
    }
    if (chunk.dropped < chunk.filled) break;
    chunks_.pop_front();
  }
  SHOAL_CHECK(!chunks_.empty() || (count_ == 0 && bytes_ == 0), "an empty history has no size");
  return out;
}

void WatchWindow::reset(Revision horizon) {
  Lock lock(mutex_);
  chunks_.clear();
  horizon_ = horizon;
  last_ = horizon;
  bytes_ = 0;
  count_ = 0;
}

}  // namespace shoal::store
