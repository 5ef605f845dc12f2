#include "schema/base/log/line_writer.hpp"

#include <unistd.h>

#include <utility>

#include "schema/base/files.hpp"

namespace shoal {

LineWriter::~LineWriter() {
  Lock lock(mutex_);
  written_.wait(lock, [this]() REQUIRES(mutex_) { return !busy_; });
}

void LineWriter::write_on(Executor& executor) {
  Lock lock(mutex_);
  executor_ = &executor;
}

void LineWriter::add(std::string_view line) {
  Lock lock(mutex_);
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
  Lock lock(mutex_);
  const auto began = writing_ ? writing_since_ : std::chrono::steady_clock::now();
  written_.wait_until(lock, began + patience, [this, wanted = lines_added_]() REQUIRES(mutex_) {
    return lines_done_ >= wanted;
  });
}

void LineWriter::write_all() {
  Lock lock(mutex_);
  while (lines_done_ < lines_added_) {
    const uint64_t reached = lines_added_;
    std::string text = std::exchange(waiting_, {});
    const auto dropped = std::exchange(lines_dropped_, 0);
    if (dropped > 0)
      text += "level=warning event=log_lines_dropped count=" + std::to_string(dropped) + "\n";
    writing_ = true;
    writing_since_ = std::chrono::steady_clock::now();
    lock.unlock();
    shoal::write_all(fd_, text);  // after an error, such as a full disk, the rest is lost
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
