#pragma once
// The file in which the guard records how shoald ended, for the next shoald to read. It contains
// lines of text:
//   death incarnation=3 kind=signal value=11 lived_ms=5012
//   slot actor=n2/raft message=4711 busy_ms=12        a message that was being handled
// `kind` is exit (value: the exit code), signal (value: its number) or spin (killed by the guard,
// value: 9). The guard appends to <dir>/crashes until the file has crashes_bytes_max bytes; shoald
// reads the whole file and removes it. A shoald that has lost its guard appends the kind guard.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::guard {

inline constexpr size_t crashes_bytes_max = 64 << 10;
inline constexpr const char* crashes_file = "crashes";

struct ActiveMessage {
  std::string actor;
  uint64_t message = 0;
};

struct Death {
  uint32_t incarnation = 0;
  std::string kind;
  int value = 0;
  int64_t lived_ms = 0;
  std::vector<ActiveMessage> active_messages;
};

// Pure. Ignores lines with an unknown format.
std::vector<Death> parse_crashes(std::string_view text);

}  // namespace shoal::guard
