#pragma once
// ArchiveFile reads a tar file, which may be compressed with gzip, zstd, xz or bzip2. It reads the
// file several times instead of unpacking it, so a large image needs neither memory nor disk space.
// Errors are Code::invalid, and do not name the file.

#include <cstdio>
#include <functional>
#include <map>
#include <memory>

#include "schema/codec/oci/manifest.hpp"

namespace shoal::push {

struct ArchiveMember {
  oci::Blob blob;
  // The digest without compression. Empty if it is not known: the member is compressed with zstd,
  // or its name is its digest, which suffices to find damage.
  std::string diff_id;
  bool gzipped = false;
  std::string text;  // the content, if it looks like JSON and is small
  size_t position = 0;
};
// By their normalized paths. A link appears as the member that it leads to.
using ArchiveMembers = std::map<std::string, ArchiveMember>;

class ArchiveFile {
 public:
  // "-" is the standard input. That, or a pipe, is first copied to a temporary file.
  static Result<ArchiveFile> open(const std::string& path);

  // Reads the whole archive.
  Result<ArchiveMembers> scan() const;

  // Passes the members at these positions to `take`, in pieces of at most `piece_bytes`.
  using Take = std::function<Status(size_t position, uint64_t offset, std::string_view piece)>;
  Status read(const std::vector<size_t>& positions, size_t piece_bytes, const Take& take) const;

 private:
  std::shared_ptr<FILE> file_;
};

}  // namespace shoal::push
