#pragma once
// Reads files into memory. These functions block, so decisions must not call them. They are inline,
// because the shim links no library. Thread safe.

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <string>

#include "schema/base/result.hpp"

namespace shoal {
namespace detail {

// Returns false and sets errno if the file cannot be opened or a read fails.
inline bool read_into(std::string& content, const std::string& path, size_t bytes_max) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return false;
  char buffer[4096];
  ssize_t count = 0;
  do {
    count = ::read(fd, buffer, std::min(sizeof buffer, bytes_max - content.size()));
    if (count > 0) content.append(buffer, static_cast<size_t>(count));
  } while (count > 0 || (count < 0 && errno == EINTR));
  const int error = errno;
  ::close(fd);
  errno = error;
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

}  // namespace shoal
