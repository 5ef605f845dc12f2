#pragma once
// MemoryEngine: an Engine in memory, for tests and the simulator. A MemoryDisk outlives the engines
// that are opened on it, as a disk outlives processes. crash() simulates a power failure; the next
// engine sees what the injected faults have left. Writes and syncs are counted together, from 1,
// over the life of the disk.

#include <map>

#include "schema/base/mutex.hpp"
#include "storage/engine/engine.hpp"

namespace shoal::engine {

enum class Fault : uint8_t {
  fail,  // returns an error, and nothing is written
  full,  // the same, with the error of a full disk
  tear,  // returns an error; half of the record is written, and the next open removes it
  keep,  // returns an error, although the whole record is written
  drop,  // reports success, but a power failure loses this write and all later ones
  hang,  // the disk does not answer; the model has no threads, so it returns an error that says so
};

class MemoryDisk {
 public:
  explicit MemoryDisk(Durability durability) : durability_(durability) {}

  // Only one engine works at a time: writes to earlier ones are refused.
  std::unique_ptr<Engine> open();
  void inject(uint64_t nth_write, Fault fault);
  // Simulates a power failure: loses what was not synced and what faults have dropped.
  void crash();
  uint64_t writes() const;
  // Flips one bit of one stored value; `random_bits` determines which. Returns false if the family
  // is empty. Also loses what was not synced, even for an engine that is open.
  bool flip_bit(Family family, uint64_t random_bits);

 private:
  friend class MemoryEngine;
  struct Content : Reader {
    using Table = std::map<std::string, Bytes, std::less<>>;
    Table tables[families];
    void apply(const WriteBatch& batch);
    Result<std::optional<Bytes>> get(Family family, std::string_view key) const override;
    Status scan(Family family, const Range& range, const Visit& visit) const override;
  };
  Status write(uint64_t generation, const WriteBatch& batch);
  Status sync(uint64_t generation);
  // Counts a write and returns its injected fault; nothing if it has none.
  std::optional<Fault> begin() REQUIRES(mutex_);
  Status fail(Fault fault) REQUIRES(mutex_);
  void make_durable() REQUIRES(mutex_);

  mutable Mutex mutex_;
  Durability durability_ GUARDED_BY(mutex_);
  std::map<uint64_t, Fault> faults_ GUARDED_BY(mutex_);
  uint64_t writes_ GUARDED_BY(mutex_) = 0;
  uint64_t generation_ GUARDED_BY(mutex_) = 0;
  bool broken_ GUARDED_BY(mutex_) =
      false;  // an error was returned; all writes are refused until the next open()
  bool lying_ GUARDED_BY(mutex_) = false;  // a write was dropped; nothing more becomes durable
  Content live_ GUARDED_BY(mutex_);
  std::vector<WriteBatch> unsynced_ GUARDED_BY(mutex_);
  Content durable_ GUARDED_BY(mutex_);
};

}  // namespace shoal::engine
