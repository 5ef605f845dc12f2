#include "schema/base/log/line_writer.hpp"

#include <signal.h>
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

// The thread starts with all signals blocked, because the main thread waits for them.
LineWriter::LineWriter(int fd) : fd_(fd) {
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  thread_ = std::thread([this] { run(); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

LineWriter::~LineWriter() {
  {
    std::lock_guard lock(mutex_);
    ending_ = true;
  }
  added_.notify_one();
  thread_.join();
}

void LineWriter::add(std::string_view line) {
  {
    std::lock_guard lock(mutex_);
    ++lines_added_;
    if (waiting_.size() + line.size() > unwritten_bytes_max)
      ++lines_dropped_;
    else
      waiting_ += line;
  }
  added_.notify_one();
}

void LineWriter::flush(std::chrono::milliseconds patience) {
  std::unique_lock lock(mutex_);
  const auto began = writing_ ? writing_since_ : std::chrono::steady_clock::now();
  written_.wait_until(lock, began + patience,
                      [this, wanted = lines_added_] { return lines_done_ >= wanted; });
}

void LineWriter::run() {
  pthread_setname_np(pthread_self(), "shoal-logging");
  std::unique_lock lock(mutex_);
  for (;;) {
    added_.wait(lock, [this] { return ending_ || lines_done_ < lines_added_; });
    if (lines_done_ == lines_added_) return;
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
}

}  // namespace shoal
