#pragma once
// Reads and writes files. These functions block, so decisions must not call them. They are inline,
// because the shim links no library. Thread safe.

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>

#include "schema/base/fd.hpp"
#include "schema/base/result.hpp"

namespace shoal {
namespace detail {

// Returns false and sets errno if the file cannot be opened or a read fails.
inline bool read_into(std::string& content, const std::string& path, size_t bytes_max) {
  const Fd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd) return false;
  char buffer[4096];
  ssize_t count = 0;
  do {
    count = ::read(fd.get(), buffer, std::min(sizeof buffer, bytes_max - content.size()));
    if (count > 0) content.append(buffer, static_cast<size_t>(count));
  } while (count > 0 || (count < 0 && errno == EINTR));
  return count == 0;
}

}  // namespace detail

// Returns the first `bytes_max` bytes of a file, or an empty string if it cannot be read. Pass a
// limit for each file that a tenant can write.
inline std::string read_file(const std::string& path, size_t bytes_max = SIZE_MAX) {
  std::string content;
  detail::read_into(content, path, bytes_max);
  return content;
}

// Returns the content of a file, or not_found with the path and the reason.
inline Result<std::string> read_whole_file(const std::string& path) {
  std::string content;
  if (detail::read_into(content, path, SIZE_MAX)) return content;
  const char* reason = std::strerror(errno);
  return Status(Code::not_found, path + ": " + reason);
}

// Returns the error as a Status about this file, and leaves it in errno. too_many_requests: the
// disk is full. not_found: the file or its directory does not exist.
inline Status file_status(const std::string& path, int error = errno) {
  const Code code = error == ENOSPC || error == EDQUOT ? Code::too_many_requests
                    : error == ENOENT                  ? Code::not_found
                                                       : Code::internal;
  const Status status(code, path + ": " + std::strerror(error));
  errno = error;
  return status;
}

// Returns false and sets errno if not all bytes were written.
inline bool write_all(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t count = ::write(fd, bytes.data(), bytes.size());
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    bytes.remove_prefix(static_cast<size_t>(count));
  }
  return true;
}

// Makes the names in a directory durable. An empty path is the working directory.
inline Status sync_directory(const std::string& path) {
  const Fd directory(::open(path.empty() ? "." : path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return directory && ::fsync(directory.get()) == 0 ? Status() : file_status(path);
}

// Renames a file, and makes the new name durable.
inline Status rename_durably(const std::string& from, const std::string& to) {
  if (std::rename(from.c_str(), to.c_str()) != 0) return file_status(to);
  return sync_directory(to.substr(0, to.rfind('/') + 1));
}

// Creates or replaces a file atomically. `fill(int fd)` writes to a new file with mode 0600; if it
// fails, it returns false and sets errno. If `synced`, the file also survives a crash of the
// machine. A failure also sets errno.
Status replace_file(const std::string& path, bool synced, const auto& fill) {
  std::string temporary = path + ".tmp-XXXXXX";
  Fd file(::mkostemp(temporary.data(), O_CLOEXEC));
  if (!file) return file_status(path);
  const bool written = fill(file.get()) && (!synced || ::fsync(file.get()) == 0);
  file.reset();
  if (written && std::rename(temporary.c_str(), path.c_str()) == 0)
    return synced ? sync_directory(path.substr(0, path.rfind('/') + 1)) : Status();
  const int error = errno;
  ::unlink(temporary.c_str());
  return file_status(path, error);
}

// Like replace_file(), for content that is in memory.
inline Status write_private_file(const std::string& path, std::string_view content,
                                 bool synced = true) {
  return replace_file(path, synced, [&](int fd) { return write_all(fd, content); });
}

}  // namespace shoal
