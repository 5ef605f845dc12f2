#pragma once
// Temporary files for large content. They have no name, so they also disappear after a crash.

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string>

#include "schema/base/result.hpp"

namespace shoal::push {

// The default is not /tmp, which may be in memory.
inline std::string temporary_folder() {
  const char* variable = std::getenv("TMPDIR");
  return variable && *variable ? variable : "/var/tmp";
}

// Returns an empty file that is open for reading and writing.
inline Result<std::shared_ptr<FILE>> open_temporary_file() {
  const std::string folder = temporary_folder();
  std::string path = folder + "/shoal-XXXXXX";
  const int fd = ::mkostemp(path.data(), O_CLOEXEC);
  FILE* file = fd < 0 ? nullptr : ::fdopen(fd, "w+");
  const char* reason = std::strerror(errno);
  if (fd >= 0) ::unlink(path.c_str());
  if (file) return std::shared_ptr<FILE>(file, std::fclose);
  if (fd >= 0) ::close(fd);
  return Status(Code::internal, "cannot create a file in " + folder + " ($TMPDIR): " + reason);
}

}  // namespace shoal::push
