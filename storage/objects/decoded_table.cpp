#include "storage/objects/decoded_table.hpp"

#include <bit>
#include <utility>

namespace shoal::objects {
namespace {

constexpr uint64_t golden_ratio = 0x9e3779b97f4a7c15;  // times 2^64

}  // namespace

size_t DecodedTable::home_of(const store::Object* object) const {
  return reinterpret_cast<uintptr_t>(object) * golden_ratio >>
         (64 - std::countr_zero(slots_.size()));
}

size_t DecodedTable::slot_of(const store::Object* object, const schema::Kind& kind) const {
  size_t slot = home_of(object);
  while (slots_[slot].object &&
         (slots_[slot].object.get() != object || slots_[slot].kind.get() != &kind))
    slot = (slot + 1) & (slots_.size() - 1);
  return slot;
}

BoxPtr DecodedTable::find(const store::Object* object, const schema::Kind& kind) {
  Entry& entry = slots_[slot_of(object, kind)];
  if (!entry.object) return nullptr;
  entry.used = entry.recent = true;
  return entry.box;
}

void DecodedTable::put(Entry entry, size_t bytes_max) {
  if (const size_t slot = slot_of(entry.object.get(), *entry.kind); slots_[slot].object)
    remove(slot);
  while (entries_ > 0 && bytes_ + entry.bytes > bytes_max) {
    // An odd step visits all slots. With a step of one, the slots before the hand would fill up.
    hand_ = (hand_ + golden_ratio) & (slots_.size() - 1);
    if (!slots_[hand_].object) continue;
    if (slots_[hand_].recent)
      slots_[hand_].recent = false;
    else
      remove(hand_);
  }
  if (++entries_ * 2 > slots_.size()) rehash();
  bytes_ += entry.bytes;
  const size_t slot = slot_of(entry.object.get(), *entry.kind);
  slots_[slot] = std::move(entry);
}

// Moves following entries into the gap, because a search ends at the first free slot.
void DecodedTable::remove(size_t slot) {
  --entries_;
  bytes_ -= slots_[slot].bytes;
  const size_t mask = slots_.size() - 1;
  for (size_t next = (slot + 1) & mask; slots_[next].object; next = (next + 1) & mask) {
    if (((next - home_of(slots_[next].object.get())) & mask) < ((next - slot) & mask)) continue;
    slots_[slot] = std::move(slots_[next]);
    slot = next;
  }
  slots_[slot] = {};
}

void DecodedTable::rehash() {
  for (Entry& entry : std::exchange(slots_, std::vector<Entry>(2 * std::bit_ceil(entries_)))) {
    if (!entry.object) continue;
    const size_t slot = slot_of(entry.object.get(), *entry.kind);
    slots_[slot] = std::move(entry);
  }
}

void DecodedTable::drop_unused() {
  for (Entry& entry : slots_) {
    if (!entry.object) continue;
    if (entry.used) {
      entry.used = false;
      continue;
    }
    --entries_;
    bytes_ -= entry.bytes;
    entry = {};
  }
  rehash();
}

}  // namespace shoal::objects
