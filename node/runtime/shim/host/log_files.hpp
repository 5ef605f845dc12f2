#pragma once
// A container's log consists of several files: the current one, <path>, and up to log_files_max - 1
// older ones, each named <path>.<offset of its first byte>. Offsets count through all files, so a
// reader's offset stays valid after a rotation. Used by the shim, which writes the log, and by
// readers. Not pure; thread safe.

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::runtime {

inline constexpr uint64_t log_file_bytes_max = 10u << 20;
inline constexpr size_t log_files_max = 5;

struct LogFile {
  uint64_t begin = 0;
  uint64_t end = 0;
  std::string path;
};

// Returns the older files, oldest first. The current one begins where the last of them ends.
std::vector<LogFile> full_log_files(const std::string& path);

// Turns the current file into an older one and removes the oldest files beyond log_files_max.
// Returns false if the current file could not be renamed.
bool rotate_log(const std::string& path);

}  // namespace shoal::runtime
