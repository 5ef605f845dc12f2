#include "tools/operations/push/archive_file.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <cstring>
#include <filesystem>

#include "schema/base/text.hpp"
#include "schema/codec/oci/digest.hpp"
#include "tools/operations/push/temporary_file.hpp"

namespace shoal::push {
namespace {

constexpr size_t read_bytes = 256 << 10, members_max = 100'000, texts_bytes_max = 256 << 20;
constexpr size_t links_max = 8;  // in a row

Status system_failure(const std::string& what) {
  return {Code::invalid, what + ": " + std::strerror(errno)};
}

Result<std::shared_ptr<FILE>> spool(FILE* input) {
  const auto temporary = open_temporary_file();
  if (!temporary.ok()) return Status(Code::invalid, temporary.status().message());
  const std::shared_ptr<FILE> copy = *temporary;
  std::string buffer(read_bytes, '\0');
  while (const size_t count = fread(buffer.data(), 1, buffer.size(), input))
    if (fwrite(buffer.data(), 1, count, copy.get()) != count) break;
  if (ferror(input)) return system_failure("cannot read it");
  if (fflush(copy.get()) != 0 || ferror(copy.get()))
    return system_failure("cannot write its copy in " + temporary_folder() + " ($TMPDIR)");
  return copy;
}

class TarReader {
 public:
  Status open(int fd) {
    archive_read_support_filter_gzip(tar_.get());
    archive_read_support_filter_zstd(tar_.get());
    archive_read_support_filter_xz(tar_.get());
    archive_read_support_filter_bzip2(tar_.get());
    archive_read_support_format_tar(tar_.get());
    if (lseek(fd, 0, SEEK_SET) == 0 &&
        archive_read_open_fd(tar_.get(), fd, read_bytes) == ARCHIVE_OK)
      return {};
    return failure("it is not a tar archive");
  }

  // Returns null at the end.
  Result<archive_entry*> next() {
    archive_entry* entry = nullptr;
    const int result = archive_read_next_header(tar_.get(), &entry);
    if (result == ARCHIVE_EOF) return static_cast<archive_entry*>(nullptr);
    if (result != ARCHIVE_OK && result != ARCHIVE_WARN) return failure("it is damaged");
    return entry;
  }

  // Fills the buffer unless the member ends.
  Result<std::string_view> read(std::string& buffer) {
    size_t size = 0;
    while (size < buffer.size()) {
      const auto count = archive_read_data(tar_.get(), buffer.data() + size, buffer.size() - size);
      if (count < 0) return failure("it is damaged");
      if (count == 0) break;
      size += size_t(count);
    }
    return std::string_view(buffer.data(), size);
  }

 private:
  Status failure(const std::string& what) const {
    const char* why = archive_error_string(tar_.get());
    return {Code::invalid, why ? what + " (" + why + ")" : what};
  }

  std::unique_ptr<archive, int (*)(archive*)> tar_{archive_read_new(), archive_read_free};
};

// Computes the digest of what gzip has compressed. Damage leads to a wrong digest.
class GunzipDigester {
 public:
  GunzipDigester() { inflateInit2(&stream_, MAX_WBITS + 16); }
  ~GunzipDigester() { inflateEnd(&stream_); }

  void add(std::string_view piece) {
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(piece.data()));
    stream_.avail_in = uInt(piece.size());
    for (int result = Z_OK; result == Z_OK && (stream_.avail_in > 0 || stream_.avail_out == 0);) {
      stream_.next_out = reinterpret_cast<Bytef*>(buffer_.data());
      stream_.avail_out = uInt(buffer_.size());
      result = inflate(&stream_, Z_NO_FLUSH);
      digester_.add({buffer_.data(), buffer_.size() - stream_.avail_out});
      if (result == Z_STREAM_END) result = inflateReset(&stream_);  // another stream may follow
      damaged_ |= result != Z_OK && result != Z_BUF_ERROR;
    }
  }
  std::string finish() { return damaged_ ? oci::digest_of("damaged") : digester_.finish(); }

 private:
  z_stream stream_{};
  std::string buffer_ = std::string(read_bytes, '\0');
  oci::Digester digester_;
  bool damaged_ = false;
};

Result<ArchiveMember> scan_member(TarReader& tar, const std::string& path, std::string& buffer) {
  ArchiveMember member;
  SHOAL_ASSIGN(std::string_view piece, tar.read(buffer));
  member.gzipped = piece.starts_with("\x1f\x8b\x08");
  const bool is_plain = !member.gzipped && !piece.starts_with("\x28\xb5\x2f\xfd");
  const bool is_text = trim(piece).starts_with('{') || trim(piece).starts_with('[');
  oci::Digester digester;
  const auto unzipped =
      member.gzipped && !path.starts_with("blobs/") ? std::make_unique<GunzipDigester>() : nullptr;
  while (!piece.empty()) {
    member.blob.size += piece.size();
    digester.add(piece);
    if (unzipped) unzipped->add(piece);
    if (is_text && member.blob.size <= oci::document_bytes_max) member.text += piece;
    SHOAL_ASSIGN(piece, tar.read(buffer));
  }
  member.blob.digest = digester.finish();
  member.diff_id = unzipped ? unzipped->finish() : is_plain ? member.blob.digest : "";
  return member;
}

std::string normalized(const std::filesystem::path& path) {
  return path.lexically_normal().relative_path();
}

}  // namespace

Result<ArchiveFile> ArchiveFile::open(const std::string& path) {
  ArchiveFile opened;
  FILE* file = path == "-" ? fdopen(fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0), "r")
                           : fopen(path.c_str(), "re");
  if (!file) return system_failure("cannot open it");
  opened.file_.reset(file, fclose);
  struct stat facts;
  if (fstat(fileno(file), &facts) != 0) return system_failure("cannot open it");
  if (S_ISDIR(facts.st_mode))
    return Status(Code::invalid, "it is a folder. If it is an OCI layout, pack it with tar");
  if (isatty(fileno(file))) return Status(Code::invalid, "it is a terminal, not an archive");
  if (!S_ISREG(facts.st_mode)) {
    SHOAL_ASSIGN(opened.file_, spool(file));
  }
  return opened;
}

Result<ArchiveMembers> ArchiveFile::scan() const {
  TarReader tar;
  SHOAL_TRY(tar.open(fileno(file_.get())));
  ArchiveMembers members;
  std::map<std::string, std::string> links;
  std::string buffer(read_bytes, '\0');
  for (size_t position = 0, texts_bytes = 0;; ++position) {
    SHOAL_ASSIGN(archive_entry* const entry, tar.next());
    if (!entry) break;
    if (position == members_max || texts_bytes > texts_bytes_max)
      return Status(Code::invalid, "it has too many files for an image archive");
    if (!archive_entry_pathname(entry)) continue;
    const std::string path = normalized(archive_entry_pathname(entry));
    if (const char* target = archive_entry_hardlink(entry)) {
      links[path] = normalized(target);
    } else if (const char* relative = archive_entry_symlink(entry)) {
      links[path] = normalized(std::filesystem::path(path).parent_path() / relative);
    } else if (archive_entry_filetype(entry) == AE_IFREG) {
      SHOAL_ASSIGN(ArchiveMember member, scan_member(tar, path, buffer));
      member.position = position;
      texts_bytes += member.text.size();
      members[path] = std::move(member);
    }
  }
  for (size_t round = 0; round < links_max; ++round)
    for (const auto& [path, target] : links)
      if (members.contains(target)) members.emplace(path, members.at(target));
  return members;
}

Status ArchiveFile::read(const std::vector<size_t>& positions, size_t piece_bytes,
                         const Take& take) const {
  if (positions.empty()) return {};
  TarReader tar;
  SHOAL_TRY(tar.open(fileno(file_.get())));
  std::string buffer(piece_bytes, '\0');
  for (size_t position = 0, last = std::ranges::max(positions); position <= last; ++position) {
    SHOAL_ASSIGN(const archive_entry* entry, tar.next());
    if (!entry) return {Code::invalid, "the archive has changed while it was read"};
    if (!std::ranges::count(positions, position)) continue;
    for (uint64_t offset = 0;;) {
      SHOAL_ASSIGN(const std::string_view piece, tar.read(buffer));
      if (piece.empty()) break;
      SHOAL_TRY(take(position, offset, piece));
      offset += piece.size();
    }
  }
  return {};
}

}  // namespace shoal::push
