#include "node/agent/logs/log_text.hpp"

#include <algorithm>
#include <utility>

#include "node/runtime/log_format.hpp"

namespace shoal::agent {

void LogText::feed(uint64_t offset, std::string_view bytes, std::string& out) {
  const Chunk chunk{offset, lines_, mid_line_};
  while (!bytes.empty()) {
    size_t end = bytes.find('\n');
    line(bytes.substr(0, end), out);
    if (end == bytes.npos) break;
    bytes.remove_prefix(end + 1);
  }
  if (!counting_ || lines_ == chunk.lines_before) return;
  chunks_.push_back(chunk);
  while (chunks_.size() > 1 && chunks_[1].lines_before <= lines_before_tail()) chunks_.pop_front();
}

void LogText::line(std::string_view line, std::string& out) {
  auto entry = runtime::parse_log_entry(line);
  if (!entry) return;
  if (options_.since && entry->time < *options_.since) return;
  const bool begins = !mid_line_;
  mid_line_ = entry->partial;
  lines_ += begins;
  if (counting_ || lines_ < first_shown_ || lines_ > last_shown_) return;
  std::string text;
  if (options_.timestamps && begins) text = runtime::rfc3339_nano(entry->time) + " ";
  text += entry->content;
  if (!entry->partial) text += '\n';
  out.append(text, 0, bytes_left_);
  bytes_left_ -= std::min<uint64_t>(text.size(), bytes_left_);
}

uint64_t LogText::lines_before_tail() const {
  return lines_ - std::min<uint64_t>(std::max<int64_t>(*options_.tail_lines, 0), lines_);
}

std::optional<uint64_t> LogText::caught_up() {
  if (!counting_) return std::nullopt;
  counting_ = false;
  if (lines_before_tail() == lines_) return std::nullopt;
  first_shown_ = lines_before_tail() + 1;
  if (!options_.follow) last_shown_ = lines_;
  const Chunk first = std::exchange(chunks_, {}).front();
  lines_ = first.lines_before;
  mid_line_ = first.mid_line;
  return first.offset;
}

bool LogText::is_complete() const {
  return bytes_left_ == 0 || lines_ > last_shown_;
}

}  // namespace shoal::agent
