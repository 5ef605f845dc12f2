#include "node/runtime/images/blob_store.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <charconv>

#include "node/base/folder_entries.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/files.hpp"
#include "schema/codec/oci/digest.hpp"
#include "schema/kinds/images/image_constants.hpp"

namespace shoal::images {
namespace {

namespace fs = std::filesystem;

// Each file counts with at least this size, which limits the number of files.
constexpr uint64_t charge_bytes_min = 256 << 10;

Status file_error(const std::string& path) {
  const bool full = errno == ENOSPC || errno == EDQUOT;
  return {full ? Code::forbidden : Code::internal, shim::with_errno("cannot write " + path)};
}

// A part counts with the size that it will have.
uint64_t charge_of(const fs::path& file) {
  std::error_code error;
  uint64_t bytes = fs::file_size(file, error);
  if (error) return 0;
  if (const std::string size = file.stem().extension(); !size.empty())
    std::from_chars(size.data() + 1, size.data() + size.size(), bytes);
  return std::max(bytes, charge_bytes_min);
}

Result<std::string> digest_of_file(const std::string& path) {
  const Fd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  oci::Digester digester;
  std::string buffer(1 << 20, '\0');
  ssize_t count = -1;
  while (file && (count = TEMP_FAILURE_RETRY(::read(file.get(), buffer.data(), buffer.size()))) > 0)
    digester.add({buffer.data(), size_t(count)});
  // Only a failed read of an open file indicates a bad disk.
  if (count < 0)
    return Status(file ? Code::internal : Code::unavailable,
                  shim::with_errno("cannot read " + path));
  return digester.finish();
}

// Syncs each piece. One sync of a gigabyte would delay the syncs of the Raft log.
bool write_synced(int file, std::string_view bytes) {
  return write_all(file, bytes) && fdatasync(file) == 0;
}

}  // namespace

std::string BlobStore::path(const StoredBlob& stored) const {
  return folder_ + "/" + stored.owner + "/" + oci::hex_of(stored.blob.digest);
}

std::string BlobStore::part_path(const StoredBlob& stored) const {
  return fmt::format("{}.{}.part", path(stored), stored.blob.size);
}

bool BlobStore::has(const StoredBlob& stored) const {
  std::error_code error;
  return fs::file_size(path(stored), error) == stored.blob.size;
}

Status BlobStore::check_disk(uint64_t more_bytes) const {
  struct statvfs disk;
  if (statvfs(folder_.c_str(), &disk) != 0) return file_error(folder_);
  const uint64_t reserve = reserve_(disk.f_blocks * disk.f_frsize);
  if (disk.f_bavail * disk.f_frsize >= reserve + more_bytes) return {};
  return {Code::forbidden,
          fmt::format("the disk is too full for the image: {} are free, and {} must stay free. "
                      "Delete unused images, or make the disk larger",
                      size_text(disk.f_bavail * disk.f_frsize), size_text(reserve))};
}

Status BlobStore::create_part(const StoredBlob& stored, uint64_t owner_bytes_max) {
  const std::string part = part_path(stored), owner = folder_ + "/" + stored.owner;
  const Lock lock(mutex_);
  if (access(part.c_str(), F_OK) == 0 || has(stored)) return {};
  uint64_t charged = std::max(stored.blob.size, charge_bytes_min);
  for (const fs::path& file : node::entries_of(owner)) charged += charge_of(file);
  if (charged > owner_bytes_max)
    return {Code::forbidden,
            fmt::format("the images of the namespace would exceed their limit of {}. Delete unused "
                        "ones, or raise spec.namespaceLimit of the ImageConfig",
                        size_text(owner_bytes_max))};
  if (!shim::make_folders(owner, 0700)) return file_error(owner);
  SHOAL_TRY(check_disk(stored.blob.size));
  if (!Fd(open(part.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600))) return file_error(part);
  return {};
}

Status BlobStore::complete(const StoredBlob& stored) {
  const std::string part = part_path(stored);
  SHOAL_ASSIGN(const std::string digest, digest_of_file(part));
  if (digest != stored.blob.digest) {
    unlink(part.c_str());
    return {Code::invalid, "the content of the blob " + stored.blob.digest + " is damaged"};
  }
  const bool done = rename_durably(part, path(stored)) && sync_directory(folder_) &&
                    sync_directory(folder_ + "/..");
  return done ? Status() : file_error(part);
}

Result<uint64_t> BlobStore::append(const StoredBlob& stored, uint64_t offset,
                                   std::string_view bytes, uint64_t owner_bytes_max) {
  const uint64_t size = stored.blob.size;
  if (offset > size || bytes.size() > size - offset)
    return Status(Code::invalid, "the bytes lie beyond the end of the blob");
  if (offset == 0 && !bytes.empty()) SHOAL_TRY(create_part(stored, owner_bytes_max));
  const std::string part = part_path(stored);
  const Fd file(open(part.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC));
  // An upload and a copy from another node may write the same blob.
  if (file && TEMP_FAILURE_RETRY(flock(file.get(), LOCK_EX)) != 0) return file_error(part);
  if (has(stored) && utimensat(AT_FDCWD, path(stored).c_str(), nullptr, 0) == 0) return size;
  struct stat state;
  if (!file || fstat(file.get(), &state) != 0 || state.st_nlink == 0) return uint64_t{0};
  auto present = uint64_t(state.st_size);
  if (present == offset && !bytes.empty()) {
    SHOAL_TRY(check_disk(size - offset));
    if (!write_synced(file.get(), bytes)) return file_error(part);
    present += bytes.size();
  }
  if (present >= size) SHOAL_TRY(complete(stored));
  return present;
}

Result<std::string> BlobStore::read(const StoredBlob& stored, uint64_t offset,
                                    size_t bytes_max) const {
  const Fd file(open(path(stored).c_str(), O_RDONLY | O_CLOEXEC));
  if (!file || !has(stored) || offset > stored.blob.size)
    return Status(Code::not_found, "this node does not have the blob " + stored.blob.digest);
  std::string bytes(std::min<uint64_t>(bytes_max, stored.blob.size - offset), '\0');
  if (pread(file.get(), bytes.data(), bytes.size(), off_t(offset)) != ssize_t(bytes.size()))
    return Status(Code::internal, shim::with_errno("cannot read " + path(stored)));
  return bytes;
}

bool BlobStore::drop_if_damaged(const StoredBlob& stored, bool has_other_copy) {
  if (!has(stored)) return false;
  const auto digest = digest_of_file(path(stored));
  const bool damaged = digest.ok() ? *digest != stored.blob.digest
                                   : has_other_copy && digest.status().code() == Code::internal;
  return damaged && unlink(path(stored).c_str()) == 0;
}

std::shared_ptr<void> BlobStore::pin(std::vector<StoredBlob> blobs) {
  const Lock lock(mutex_);
  for (const StoredBlob& each : blobs) pinned_.insert(path(each));
  return std::shared_ptr<void>(nullptr, [this, blobs](void*) {
    const Lock again(mutex_);
    for (const StoredBlob& each : blobs) pinned_.erase(pinned_.find(path(each)));
  });
}

void BlobStore::collect(const std::set<StoredBlob>& needed, const std::set<StoredBlob>& known,
                        Duration upload_time, Duration release_time) {
  std::set<std::string> kept, present;
  for (const StoredBlob& each : needed) kept.insert(path(each));
  const Lock lock(mutex_);
  for (const StoredBlob& each : known) listed_.insert(path(each));
  for (const fs::path& owner : node::entries_of(folder_)) {
    for (const fs::path& file : node::entries_of(owner)) {
      const std::string blob = owner / file.stem().stem();
      std::error_code error;
      const auto idle = fs::file_time_type::clock::now() - fs::last_write_time(file, error);
      if (error || kept.contains(blob) || pinned_.contains(blob) ||
          idle < (listed_.contains(blob) ? release_time : upload_time))
        present.insert(blob);
      else
        unlink(file.c_str());
    }
    rmdir(owner.c_str());  // fails unless it is empty
  }
  std::erase_if(listed_, [&](const std::string& blob) { return !present.contains(blob); });
}

}  // namespace shoal::images
