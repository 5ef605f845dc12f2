#pragma once
// The log of shoald on standard error, one line for each event, in logfmt:
//   time=2026-11-23T22:40:39.123Z level=info event=serving node=n1
// The caller passes `event=NAME key=value ...` and quotes values with spaces with quoted_text().
// A call normally returns when its line is written, so nothing is lost if the process is killed. If
// the log's disk hangs, calls return after at most 20 ms, and lines are written later. Never pass
// secrets. Thread safe.

#include <cstdint>
#include <string>
#include <string_view>

namespace shoal::node {

inline constexpr size_t log_line_bytes_max = 4096;  // longer lines are truncated

enum class Severity : uint8_t { info, warning, error };

void log_event(Severity severity, std::string_view line);
// Writes the line without a time and a level.
void log_plain(std::string_view line);
// Waits up to a second for lines that are not written yet. Call this before the process exits.
void flush_log();

// Returns the text in double quotes, with quotes, backslashes and control characters escaped. Text
// from other nodes or clients can therefore not create new log lines.
std::string quoted_text(std::string_view text);

}  // namespace shoal::node
