#pragma once
// Archive: saves the replicated state to a snapshot file (docs/internals/formats.md), verifies the
// file, and imports it again. The functions block while they access the disk. They keep only one
// chunk in memory, except import_file(), which loads the whole state. Not thread safe.
//
// Error messages contain the name of the file. Codes:
// - bad_request: the file is damaged, incomplete or not a snapshot; the message says where.
// - unavailable: a newer version of shoal wrote the file.
// - conflict: the target already exists.
// - too_many_requests: the disk is full.
// - internal: another disk error.

#include <functional>
#include <memory>
#include <string>

#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "storage/store/state_store.hpp"

namespace shoal::archive {

inline constexpr uint32_t file_format_level = 2;
// Upper limits for the parts of a file.
inline constexpr size_t stored_chunk_bytes_max = 64u << 20;
inline constexpr size_t sealed_keys_bytes_max = 1u << 20;

// The header of a snapshot file.
struct Head {
  std::string cluster;  // the cluster's id, as in VERSION
  store::SnapshotHead state;
  WallTime taken{};
  bool operator==(const Head&) const = default;
};

// A summary of a snapshot file.
struct Summary {
  Head head;
  uint64_t bytes = 0;  // the size of the file
  uint64_t chunks = 0;
  uint64_t objects = 0;   // current objects
  uint64_t versions = 0;  // all versions of objects, including the current ones
  uint64_t records = 0;
  Revision revision;
  ClusterEpoch cluster_epoch;
  uint64_t state_hash = 0;
  std::string digest;       // SHA-256 over the header and all chunks
  std::string sealed_keys;  // opaque here; see actors/cluster/recovery/backup_keys.hpp
};

// Returns the sealed keys for a file with this digest.
using SealKeys = std::function<Result<std::string>(const std::string& digest)>;

// Writes a snapshot file from chunks, which come from SnapshotSource::chunk() or from a node over
// the network. Each chunk is checked before it is written. The file appears under the name `path`
// only when finish() has synced it; without finish() nothing remains. The file has mode 0600.
class Writer {
 public:
  [[nodiscard]] static Result<std::unique_ptr<Writer>> create(const std::string& path,
                                                              const Head& head);
  virtual ~Writer() = default;
  [[nodiscard]] virtual Status add(const Bytes& chunk) = 0;
  // bad_request: the last chunk was not added.
  [[nodiscard]] virtual Result<Summary> finish(const SealKeys& seal) = 0;
};

[[nodiscard]] Result<Summary> save(store::SnapshotSource& source, const std::string& cluster,
                                   WallTime taken, const SealKeys& seal, const std::string& path);

// Reads the whole file and checks the checksums, the order, and each object version and record.
[[nodiscard]] Result<Summary> verify(const std::string& path);

// Replaces the content of `state` with that of the file, and returns it. `verified` is what
// verify() has returned. If the file has changed since then, `state` stays as it is.
[[nodiscard]] Result<store::Content> import_file(const std::string& path, const Summary& verified,
                                                 store::StateStore& state);

}  // namespace shoal::archive
