#include "schema/base/log/line_writer.hpp"

#include <unistd.h>

#include <cerrno>
#include <utility>

namespace shoal {
namespace {

// After an error, such as a full disk, the rest is lost.
void write_lines(int fd, std::string_view text) {
  while (!text.empty()) {
    const ssize_t count = ::write(fd, text.data(), text.size());
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return;
    text.remove_prefix(static_cast<size_t>(count));
  }
}

}  // namespace

LineWriter::~LineWriter() {
  std::unique_lock lock(mutex_);
  written_.wait(lock, [this] { return !busy_; });
}

void LineWriter::write_on(Executor& executor) {
  std::lock_guard lock(mutex_);
  executor_ = &executor;
}

void LineWriter::add(std::string_view line) {
  std::unique_lock lock(mutex_);
  ++lines_added_;
  if (waiting_.size() + line.size() > unwritten_bytes_max)
    ++lines_dropped_;
  else
    waiting_ += line;
  if (busy_) return;
  if (executor_) executor_->post([this] { write_all(); });
  busy_ = true;
  if (executor_) return;
  lock.unlock();
  write_all();
}

void LineWriter::flush(std::chrono::milliseconds patience) {
  std::unique_lock lock(mutex_);
  const auto began = writing_ ? writing_since_ : std::chrono::steady_clock::now();
  written_.wait_until(lock, began + patience,
                      [this, wanted = lines_added_] { return lines_done_ >= wanted; });
}

void LineWriter::write_all() {
  std::unique_lock lock(mutex_);
  while (lines_done_ < lines_added_) {
    const uint64_t reached = lines_added_;
    std::string text = std::exchange(waiting_, {});
    if (const auto dropped = std::exchange(lines_dropped_, 0))
      text += "level=warning event=log_lines_dropped count=" + std::to_string(dropped) + "\n";
    writing_ = true;
    writing_since_ = std::chrono::steady_clock::now();
    lock.unlock();
    write_lines(fd_, text);
    lock.lock();
    writing_ = false;
    lines_done_ = reached;
    written_.notify_all();
  }
  busy_ = false;
  written_.notify_all();
}

LineWriter& stderr_writer() {
  static auto* writer = new LineWriter(STDERR_FILENO);
  return *writer;
}

}  // namespace shoal
