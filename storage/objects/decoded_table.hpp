#pragma once
// DecodedTable is one shard of the Cache: a hash table from stored objects to their decoded values.
// It uses open addressing, so that a hit touches only one entry: a reconcile looks up all pods of
// its object. Not thread safe.
//
// Entries are found by the address of the stored object. This is safe because stored objects are
// immutable and an entry keeps its object alive; a new version is a new object.

#include <vector>

#include "storage/objects/view.hpp"

namespace shoal::objects {

class DecodedTable {
 public:
  struct Entry {
    store::ObjectPtr object;  // null: the slot is free
    schema::KindPtr kind;     // an object has one entry for each kind as which it was decoded
    BoxPtr box;
    uint32_t bytes = 0;
    bool used = true;    // since the last call of drop_unused()
    bool recent = true;  // used since the eviction hand last passed it
  };

  // Returns null if the object has not been decoded as this kind.
  BoxPtr find(const store::Object* object, const schema::Kind& kind);
  // Evicts entries that were not used recently, until the total is at most `bytes_max` or only the
  // new entry is left.
  void put(Entry entry, size_t bytes_max);
  void drop_unused();

 private:
  size_t home_of(const store::Object* object) const;
  // The slot of an entry, or the free one that it would get.
  size_t slot_of(const store::Object* object, const schema::Kind& kind) const;
  void remove(size_t slot);
  void rehash();

  std::vector<Entry> slots_{2};  // a power of two; at least half of them are free
  size_t entries_ = 0, bytes_ = 0;
  size_t hand_ = 0;  // where the search for an entry to evict continues
};

}  // namespace shoal::objects
