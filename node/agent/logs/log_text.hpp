#pragma once
// Converts a container's log file (in CRI format) to the text that a user requested. Pure.

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "node/agent/parts/agent.capnp.hpp"
#include "schema/base/time.hpp"

namespace shoal::agent {

// With `tail_lines`, the log is read twice: the first pass counts its lines, and the second one
// begins with the chunk that has the first wanted line. So no text is kept in memory.
class LogText {
 public:
  explicit LogText(LogOptions options) : options_(options) {}
  // `bytes` contains complete lines of the file, from `offset` on. Appends the text that can be
  // shown now to `out`.
  void feed(uint64_t offset, std::string_view bytes, std::string& out);
  // Call this at the end of the existing log. Returns an offset if the caller must go back to it.
  std::optional<uint64_t> caught_up();
  // Returns true if no further text would be shown.
  bool is_complete() const;

 private:
  struct Chunk {
    uint64_t offset = 0, lines_before = 0;
    bool mid_line = false;
  };

  void line(std::string_view line, std::string& out);
  uint64_t lines_before_tail() const;

  LogOptions options_;
  bool counting_ = options_.tail_lines.has_value();
  bool mid_line_ = false;     // the last entry was an incomplete line
  uint64_t lines_ = 0;        // counted at their beginning
  std::deque<Chunk> chunks_;  // the chunks in which lines of the tail begin
  uint64_t first_shown_ = 0, last_shown_ = UINT64_MAX;  // the first line has the number 1
  uint64_t bytes_left_ = options_.limit_bytes.value_or(UINT64_MAX);
};

}  // namespace shoal::agent
