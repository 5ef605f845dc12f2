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

// Size limit of the lines kept for `tail_lines`.
inline constexpr size_t tail_bytes_max = 16u << 20;

class LogText {
 public:
  explicit LogText(LogOptions options) : options_(options) {}
  // `bytes` contains complete lines of the file. Appends the text that can be shown now to `out`.
  void feed(std::string_view bytes, std::string& out);
  // Call this at the end of the existing log. Appends the lines for `tail_lines`; later lines are
  // shown immediately.
  void caught_up(std::string& out);
  bool limit_reached() const {
    return options_.limit_bytes && runtime_status_ >= *options_.limit_bytes;
  }

 private:
  void line(std::string_view line, std::string& out);
  void show(std::string_view text, std::string& out);

  LogOptions options_;
  bool tailing_ = true;
  bool mid_line_ = false;  // the last entry was an incomplete line
  std::deque<std::string> tail_;
  size_t tail_bytes_ = 0;
  uint64_t runtime_status_ = 0;
};

}  // namespace shoal::agent
