#include "node/runtime/logs/read_log.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/host/log_files.hpp"

namespace shoal::runtime {

struct OpenLog {
  shim::Fd fd;
  uint64_t begin = 0;  // the offset of its first byte in the log
};

namespace {

constexpr int rotations_met_max = 8;  // number of log rotations to tolerate while reading one chunk

// Reads from a file that contains the log from the offset `begin`.
Result<LogChunk> read_from(int fd, uint64_t begin, uint64_t offset) {
  LogChunk chunk;
  chunk.bytes.resize(log_chunk_bytes_max);
  ssize_t n = pread(fd, chunk.bytes.data(), chunk.bytes.size(), off_t(offset - begin));
  if (n < 0) return Status(Code::internal, shim::with_errno("cannot read a log"));
  chunk.at_end = size_t(n) < chunk.bytes.size();
  chunk.bytes.resize(size_t(n));
  // Returns only complete lines. An incomplete line is returned by a later read.
  chunk.bytes.resize(chunk.bytes.rfind('\n') + 1);
  chunk.next_offset = offset + chunk.bytes.size();
  return chunk;
}

bool is_at(int fd, const std::string& path) {
  struct stat held, named;
  return fstat(fd, &held) == 0 && stat(path.c_str(), &named) == 0 && held.st_ino == named.st_ino;
}

Result<LogChunk> read_newest(std::shared_ptr<const OpenLog> file, uint64_t offset) {
  auto chunk = read_from(file->fd.get(), file->begin, offset);
  if (chunk.ok()) chunk->file = std::move(file);
  return chunk;
}

Result<LogChunk> read_full(const LogFile& file, uint64_t offset) {
  shim::Fd fd(open(file.path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!fd) return Status(Code::unavailable, "the log was rotated; try again");
  auto chunk = read_from(fd.get(), file.begin, offset);
  if (chunk.ok()) chunk->at_end = false;
  return chunk;
}

}  // namespace

// The offset counts through all files of a log. Deleted files are skipped.
Result<LogChunk> read_log_chunk(const std::string& path, uint64_t offset,
                                const std::shared_ptr<const OpenLog>& held) {
  for (int i = 0; i < rotations_met_max; ++i) {
    // The current file is opened before the others are listed. It begins where the last of them
    // ends, unless the log was rotated in between.
    shim::Fd growing(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
    auto full = full_log_files(path);
    if (!full.empty()) offset = std::max(offset, full.front().begin);
    for (const auto& file : full)
      if (offset >= file.begin && offset < file.end) return read_full(file, offset);
    uint64_t begin = full.empty() ? 0 : full.back().end;
    if (growing && is_at(growing.get(), path))
      return read_newest(std::make_shared<OpenLog>(OpenLog{std::move(growing), begin}), offset);
  }
  if (!full_log_files(path).empty()) return LogChunk{{}, offset, true};  // it is being rotated
  if (held) return read_newest(held, std::max(offset, held->begin));
  return Status(Code::not_found, "there is no log at " + path);
}

}  // namespace shoal::runtime
