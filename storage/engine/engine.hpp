#pragma once
// Engine: an ordered key-value store in one directory. Implementations are RocksDB (rocks/) and a
// model in memory that can simulate faults (memory_engine.hpp). A node opens two engines: the log
// database, whose writes are synced, and the state database, which becomes durable only when sync()
// is called.
//
// Thread safe: one thread writes, one may call sync() at the same time, and any number of threads
// may read. An error of write() or sync() is final: all later writes are refused (Code::internal,
// or Code::too_many_requests if the disk is full). The owner must then close the engine, open it
// again and load what it contains. Keys and values may be any bytes.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/bytes.hpp"
#include "schema/base/result.hpp"

namespace shoal::engine {

// Groups of keys; each group has its own order. The numbers are part of the snapshot format.
enum class Family : uint8_t {
  meta = 0,     // both databases: Raft's hard state, applied index, import marker
  entries = 1,  // log database
  objects = 2,  // state database: every version of every object still in history
  records = 3,  // records that are not API objects: epochs, counters, claims, origins
};
inline constexpr size_t families = 4;

// - log: a write is durable when write() returns.
// - state: writes are durable after the next sync(), all of them or none.
enum class Durability : uint8_t { log, state };

// Changes that take effect together or not at all. Values are shared, not copied.
class WriteBatch {
 public:
  struct Operation {
    enum class Kind : uint8_t { put, remove, remove_range };
    Kind kind;
    Family family;
    std::string key;
    std::string end;  // of a range, exclusive
    Bytes value;
  };

  void put(Family family, std::string key, Bytes value);
  void remove(Family family, std::string key);
  void remove_range(Family family, std::string first, std::string end);
  const std::vector<Operation>& operations() const { return operations_; }
  bool empty() const { return operations_.empty(); }
  size_t bytes() const { return bytes_; }  // the size of all keys and values
  void clear();

 private:
  std::vector<Operation> operations_;
  size_t bytes_ = 0;
};

// The keys in [first, end). If `end` is empty, the range has no upper limit.
struct Range {
  std::string first;
  std::string end;
};
// All keys that start with `prefix`.
Range prefix_range(std::string_view prefix);

// damaged() creates the error for data on disk that is damaged, and is_damaged() recognizes it. A
// node with this error should replace its data with that of another node.
Status damaged(const std::string& what);
bool is_damaged(const Status& status);

using Visit = std::function<bool(std::string_view key, std::string_view value)>;

// Read access to the current content of an engine, or to a view of it (Engine::view()).
class Reader {
 public:
  virtual ~Reader() = default;
  [[nodiscard]] virtual Result<std::optional<Bytes>> get(Family family,
                                                         std::string_view key) const = 0;
  // Visits pairs in key order until `visit` returns false. The string_views are valid only during
  // the call.
  [[nodiscard]] virtual Status scan(Family family, const Range& range,
                                    const Visit& visit) const = 0;
};

// Collects a large amount of content on disk, next to the engine's data. Readers see it only after
// Engine::ingest(). Uses a limited amount of memory. Content that was not ingested is deleted by
// the destructor or at the next start. Used by one thread at a time. An error makes only this
// BulkLoad unusable, not the engine.
class BulkLoad {
 public:
  virtual ~BulkLoad() = default;
  // Pairs must be added one family after the other, in strictly ascending key order; otherwise
  // bad_request.
  [[nodiscard]] virtual Status add(Family family, std::string_view key, std::string_view value) = 0;
  // Makes everything durable. Nothing can be added afterwards.
  [[nodiscard]] virtual Status finish() = 0;
};

class Engine : public Reader {
 public:
  // Readers see the changes at once. When they are durable depends on the engine's Durability.
  [[nodiscard]] virtual Status write(const WriteBatch& batch) = 0;
  // Blocks until everything written so far is durable.
  [[nodiscard]] virtual Status sync() = 0;
  // May be called by any thread. The BulkLoad must be destroyed before the engine.
  [[nodiscard]] virtual Result<std::unique_ptr<BulkLoad>> begin_bulk_load() = 0;
  // Adds the content of a finished BulkLoad of this engine, completely or not at all. It is durable
  // when the call returns. The keys must not exist yet.
  [[nodiscard]] virtual Status ingest(std::unique_ptr<BulkLoad> bulk_load) = 0;
  // Like scan(), but reads from the disk instead of caches and verifies all checksums. For finding
  // damage.
  [[nodiscard]] virtual Status read_through(Family family, const Range& range,
                                            const Visit& visit) const {
    return scan(family, range, visit);
  }
  // The content at this moment; later writes do not change it. The Reader must be destroyed before
  // the engine.
  virtual std::unique_ptr<Reader> view() const = 0;
  // Returns the space of deleted data to the file system without waiting for further writes. It
  // rewrites files in steps that need little space, and blocks until it is done; writes and syncs
  // may run concurrently. An error is not final and leaves the content unchanged.
  [[nodiscard]] virtual Status reclaim() = 0;
  // Deletes the files that contain only keys of `family` below `end`, without reading them. Use it
  // for keys that were removed and are never written again.
  [[nodiscard]] virtual Status drop_files(Family family, std::string_view end) = 0;
  [[nodiscard]] virtual Result<uint64_t> disk_bytes() const = 0;
  // How much larger disk_bytes() would be without compression.
  virtual uint64_t bytes_saved_by_compression() const { return 0; }
};

// ScanCursor: reads all content of some families from the disk once, in small steps. It holds no
// view between steps, so it may or may not see what is written in the meantime. Used by one thread
// at a time. The engine must outlive it.
class ScanCursor {
 public:
  using Visit = std::function<bool(Family family, std::string_view key, std::string_view value)>;
  ScanCursor(const Engine& engine, std::vector<Family> families)
      : engine_(&engine), families_(std::move(families)) {}
  // Continues to read until about `bytes_max` bytes of keys and values were read, until the end, or
  // until `visit` returns false. Returns the number of bytes, or an error if the disk cannot be
  // read.
  [[nodiscard]] Result<size_t> step(size_t bytes_max, const Visit& visit);
  bool done() const { return at_ == families_.size(); }

 private:
  const Engine* engine_;
  std::vector<Family> families_;
  size_t at_ = 0;
  std::string from_;  // the next key
};

}  // namespace shoal::engine
