#pragma once
// The log format of CRI. Each line of the file contains one line of the container's output:
//   2026-11-23T18:40:00.123456789Z stdout F hello
// F marks a complete line, P a part of a longer one. Pure; used by the shim, which writes logs, and
// by readers.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "schema/base/time.hpp"

namespace shoal::runtime {

// A longer line of the container is split into parts of this size.
inline constexpr size_t log_line_bytes_max = 16 << 10;

enum class LogStream : uint8_t { out, err };

struct LogEntry {
  WallTime time;
  LogStream stream = LogStream::out;
  bool partial = false;
  std::string_view content;  // without the newline
};

// 30 characters: "2026-11-23T18:40:00.123456789Z".
std::string rfc3339_nano(WallTime time);
std::optional<WallTime> parse_rfc3339_nano(std::string_view text);

void append_log_entry(std::string& out, const LogEntry& entry);
// Parses a line without its newline. Returns nothing if it does not have this format.
std::optional<LogEntry> parse_log_entry(std::string_view line);

// Limits for the termination message that is taken from the end of the log if a failed container
// has written none. Kubernetes uses the same limits.
inline constexpr size_t log_end_lines_max = 80;
inline constexpr size_t log_end_bytes_max = 2048;
std::string end_of_log(std::string_view file_end);

// Splits an output stream of a container into log entries. Not thread safe.
class LogSplitter {
 public:
  explicit LogSplitter(LogStream stream) : stream_(stream) {}
  // Appends complete lines to `out`, and parts of a line when it reaches log_line_bytes_max.
  void feed(std::string_view bytes, WallTime now, std::string& out);
  // Call this at the end of the stream. An incomplete last line is written as a complete one.
  void finish(WallTime now, std::string& out);

 private:
  LogStream stream_;
  std::string rest_;
  bool mid_line_ = false;  // the last entry written was partial
};

}  // namespace shoal::runtime
