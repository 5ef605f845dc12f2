#pragma once
// BlobStore keeps the files of pushed images on this node's disk:
//
//   OWNER/HEX             a blob whose digest was verified
//   OWNER/HEX.SIZE.part   the beginning of one
//
// The owner is the uid of a namespace. Owners share no files, so knowing a digest gives no access
// to the blob of another namespace. Everything is synced before a call returns. All functions
// block. Thread safe.

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <set>

#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"
#include "schema/codec/oci/manifest.hpp"

namespace shoal::images {

struct StoredBlob {
  std::string owner;
  oci::Blob blob;  // with a valid digest
  auto operator<=>(const StoredBlob&) const = default;
};

class BlobStore {
 public:
  // `reserve` returns the bytes that must stay free on a disk of this size.
  BlobStore(std::string folder, std::function<uint64_t(uint64_t disk_bytes)> reserve)
      : folder_(std::move(folder)), reserve_(std::move(reserve)) {}

  std::string path(const StoredBlob& stored) const;
  bool has(const StoredBlob& stored) const;

  // Adds bytes if `offset` is the number of bytes that the node has, and returns that number
  // afterwards. Call it without bytes to learn where to continue. Errors: forbidden (the disk is
  // too full, or the owner would exceed `owner_bytes_max`), invalid (the content does not have the
  // digest; it is discarded), internal.
  Result<uint64_t> append(const StoredBlob& stored, uint64_t offset, std::string_view bytes,
                          uint64_t owner_bytes_max);
  // Returns not_found unless the blob is complete.
  Result<std::string> read(const StoredBlob& stored, uint64_t offset, size_t bytes_max) const;
  // Deletes the blob if its content no longer has its digest. Returns whether it did. A read error
  // may be temporary, so it counts as damage only if another node has the blob.
  bool drop_if_damaged(const StoredBlob& stored, bool has_other_copy = false);

  // collect() spares these blobs as long as the result exists. The store must outlive it.
  std::shared_ptr<void> pin(std::vector<StoredBlob> blobs);
  // Deletes the files that are not `needed`, and that append() has not touched for a time: for
  // `upload_time` if they may belong to a push in progress, or `release_time` if an image has
  // listed them. `known` are the blobs of all images.
  void collect(const std::set<StoredBlob>& needed, const std::set<StoredBlob>& known,
               Duration upload_time, Duration release_time);

 private:
  std::string part_path(const StoredBlob& stored) const;
  Status check_disk(uint64_t more_bytes) const;
  Status create_part(const StoredBlob& stored, uint64_t owner_bytes_max);
  Status complete(const StoredBlob& stored);

  const std::string folder_;
  const std::function<uint64_t(uint64_t)> reserve_;
  Mutex mutex_;  // also serializes the creation and collection of files
  std::multiset<std::string> pinned_ GUARDED_BY(mutex_);  // paths
  std::set<std::string> listed_ GUARDED_BY(mutex_);       // paths that some image has listed
};

}  // namespace shoal::images
